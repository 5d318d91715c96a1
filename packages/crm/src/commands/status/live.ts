/** `crm status live`: redraws the status periodically. As in `crm_mon`, keys toggle the sections. */
import { setTimeout } from 'node:timers/promises';
import {
  formatDuration,
  type Milliseconds,
  milliseconds,
  type Result,
  timerDelayMs,
} from '@holdfast/base';
import type { CrmStatusView } from '@holdfast/crm-status';
import type { RpcFault } from '@holdfast/ipc';
import type { ShellScreen, ShellSize } from '../../core/terminal/screen.ts';
import { closeShell, type CrmShell, SHELL_EXIT_OK, type ShellExitCode } from '../../core/shell.ts';

type ReadStatus = (view: CrmStatusView) => Promise<Result<string, RpcFault>>;

const ENDING = ['q', 'Q', '\x1b', '\x03', '\x04'];

/** Shows the status repeatedly. Without a terminal, each update is printed below the previous one. */
export async function watchCrmStatus(
  shell: CrmShell,
  view: CrmStatusView,
  read: ReadStatus,
): Promise<ShellExitCode> {
  const { openScreen, size } = shell.io;
  const everyMs = view.everyMs ?? milliseconds(0);
  if (openScreen === undefined || size === undefined || view.format !== 'text') {
    for (;;) {
      shell.io.out(`${await readOrSay(shell, view, read)}\n`);
      await setTimeout(timerDelayMs(everyMs));
    }
  }
  const screen = openScreen();
  try {
    await drawUntilEnded(screen, view, everyMs, async (now) => {
      const { columns, rows } = size();
      const text = await readOrSay(shell, { ...now, columns }, read);
      return fitScreen(text, { columns, rows }, footOf(everyMs));
    });
  } finally {
    screen.close();
  }
  return SHELL_EXIT_OK;
}

async function drawUntilEnded(
  screen: ShellScreen,
  first: CrmStatusView,
  everyMs: number,
  linesOf: (view: CrmStatusView) => Promise<readonly string[]>,
): Promise<void> {
  for (let view = first; ;) {
    screen.draw(await linesOf(view));
    const key = await screen.key(everyMs);
    if (key === undefined) continue;
    if (ENDING.includes(key)) return;
    if (key === '?') {
      screen.draw(KEYS_HELP);
      await screen.key(HELP_MS_MAX);
    } else view = changeView(view, key);
  }
}

/**
 * Returns the status text, or an error message. After an error the next call reconnects, because the daemon may come
 * back.
 */
async function readOrSay(shell: CrmShell, view: CrmStatusView, read: ReadStatus): Promise<string> {
  const text = await read(view);
  if (text.ok) return text.value;
  closeShell(shell);
  return `ERROR: ${text.fault.message}\n`;
}

function footOf(everyMs: Milliseconds): string {
  return `every ${formatDuration(everyMs)}; q: quit, ?: keys`;
}

function fitScreen(text: string, { rows }: ShellSize, foot: string): readonly string[] {
  const lines = text.trimEnd().split('\n');
  const room = Math.max(0, rows - 2);
  const hidden = lines.length - room;
  const more = hidden > 0 ? `${hidden} more lines; ` : '';
  return [...lines.slice(0, room), '', `${more}${foot}`];
}

/** The keys match the short option letters. */
const SECTION_KEYS = {
  f: 'failcounts',
  A: 'attributes',
  L: 'bans',
  c: 'tickets',
  o: 'operations',
  m: 'fencing-succeeded',
} as const;

const HELP_MS_MAX = 60_000;
const KEYS_HELP = [
  'Each key toggles part of the display:',
  '  r  inactive resources',
  '  n  resources grouped by node',
  '  b  resource counts by agent and node',
  '  R  node IDs and individual instances',
  '  f  resource fail counts',
  '  A  node attributes',
  '  L  negative location constraints',
  '  o  operation history',
  '  t  operation history with times and results',
  '  m  fencing history',
  '  c  tickets',
  '  D  cluster summary',
  '',
  'q, Esc and Ctrl-C quit. Press any key to go back.',
];

function changeView(view: CrmStatusView, key: string): CrmStatusView {
  const { monitor } = view;
  const change = (next: Partial<CrmStatusView['monitor']>): CrmStatusView => ({
    ...view,
    monitor: { ...monitor, ...next },
  });
  switch (key) {
    case 'r':
      return change({ isInactiveShown: !monitor.isInactiveShown });
    case 'n':
      return change({ isByNode: !monitor.isByNode });
    case 'b':
      return change({ isBrief: !monitor.isBrief });
    case 'R':
      return change({ isDetailed: !monitor.isDetailed });
    case 't':
      return change({ hasTimes: !monitor.hasTimes });
    case 'D':
      return { ...view, hasHeaders: !view.hasHeaders };
    default: {
      const section = Object.hasOwn(SECTION_KEYS, key)
        ? SECTION_KEYS[key as keyof typeof SECTION_KEYS]
        : undefined;
      if (section === undefined) return view;
      const shown = new Set(monitor.shown);
      if (!shown.delete(section)) shown.add(section);
      return change({ shown });
    }
  }
}

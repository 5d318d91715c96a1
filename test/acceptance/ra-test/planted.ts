/** Injects each kind of contract violation, one at a time, by wrapping a correct agent. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Row } from '../row.ts';
import { testAgentOnOwnHost } from './own-host.ts';

export const GOOD_AGENT = fileURLToPath(
  new URL('../../../acceptance/ra-test/worker', import.meta.url),
);

/** Exit code of the correct agent's monitor in each state that precedes the action. */
const ROLES = { started: 0, killed: 1, stopped: 7, promoted: 8 } as const;

/** Shell commands that replace an action. */
const FAIL = 'exit 1';
const DO_NOTHING = 'exit 0';
const HANG = 'sleep 600';
const RESTART = '"$good" stop; exec "$good" start';
const STOP = 'exec "$good" stop';

const FAULTS: Readonly<
  Record<string, Readonly<Partial<Record<keyof typeof ROLES, readonly string[]>>>>
> = {
  monitor: {
    stopped: [FAIL, DO_NOTHING, '"$good" start; exit 7', HANG],
    started: [FAIL, 'exit 7', 'exit 8', HANG],
    killed: [DO_NOTHING, '"$good" start; exit 0'],
    promoted: [DO_NOTHING, 'exit 7'],
  },
  start: {
    stopped: [FAIL, DO_NOTHING, HANG],
    started: [FAIL, RESTART],
    killed: [FAIL, DO_NOTHING],
  },
  stop: {
    stopped: [FAIL],
    started: [FAIL, DO_NOTHING, '"$good" stop; exit 1', HANG],
    killed: [FAIL],
    promoted: [FAIL],
  },
  promote: { started: [FAIL, DO_NOTHING, HANG], promoted: [FAIL, RESTART] },
  demote: { promoted: [FAIL, DO_NOTHING, STOP, HANG], started: [FAIL, STOP] },
  notify: { started: [FAIL, STOP, HANG] },
  'reload-agent': { started: [FAIL, STOP, RESTART] },
  'validate-all': { started: [FAIL, STOP] },
  'meta-data': { stopped: [FAIL, DO_NOTHING, 'echo Loading; exec "$good" meta-data'] },
};

function plantedAgent(action: string, role: number, commands: string): string {
  return `#!/bin/sh
good='${GOOD_AGENT}'
"$good" monitor
if [ $? = ${role} ] && [ "$1" = ${action} ]; then
  ${commands}
fi
exec "$good" "$@"
`;
}

function isAbout(fault: string, action: string): boolean {
  const words: Readonly<Record<string, RegExp>> = {
    notify: /\bnotif/,
    'meta-data': /\bmeta-?data\b/,
  };
  return (words[action] ?? new RegExp(`\\b${action}\\b`)).test(fault);
}

/** Returns undefined if the report names the injected violation, or else what the report says instead. */
async function missedFault(file: string, action: string): Promise<string | undefined> {
  const { checks } = await testAgentOnOwnHost(file);
  const faults = checks.flatMap((check) => check.faults);
  if (faults.some((fault) => isAbout(fault, action))) return undefined;
  return faults.join(' ') || 'no fault';
}

/** Rejects with a list of the injected violations that were not reported, each with what was reported instead. */
async function expectAllNamed(action: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'hf-planted-'));
  const file = join(folder, 'worker');
  const planted = Object.entries(FAULTS[action] ?? {}).flatMap(([role, all]) =>
    all.map((commands) => ({ role: role as keyof typeof ROLES, commands })),
  );
  const missed: string[] = [];
  try {
    for (const { role, commands } of planted) {
      writeFileSync(file, plantedAgent(action, ROLES[role], commands), { mode: 0o755 });
      const instead = await missedFault(file, action);
      if (instead !== undefined)
        missed.push(`${action} of what is ${role}: ${commands}: ${instead}`);
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  if (missed.length > 0) throw new Error(missed.join('\n'));
}

export function plantedFaultRows(firstNumber: number): readonly Row[] {
  return Object.entries(FAULTS).map(([action, roles], index) => ({
    number: firstNumber + index,
    name: `${Object.values(roles).flat().length} faults of ${action}, planted one by one, are named`,
    run: () => expectAllNamed(action),
  }));
}

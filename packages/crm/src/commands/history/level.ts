/** The `history` level, which shows the cluster's decisions, their causes and their results. */
import { errorMessage, type Result } from '@holdfast/base';
import { momentText } from '@holdfast/crm-status';
import { fetchDecision, readClusterHistory } from './fetch.ts';
import { tellDecision } from './causes.ts';
import { findDecisionWithEvents } from './decision-events.ts';
import { readNodeHistory } from './node-history.ts';
import { type EventSubjects, selectEvents } from './select-events.ts';
import { decisionListText, decisionText, eventListText } from './text.ts';
import { parseReportWindow, type ReportWindow } from '../report/time-window.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { defineShellCommand, JSON_OPTION, type ShellLevel } from '../../core/level.ts';

const DECISIONS_SHOWN = 10;

const LOCAL_OPTION = { name: '--local', help: 'query only this node' } as const;

const WINDOW_OPTIONS = [
  {
    name: '--from',
    short: '-f',
    value: { name: 'TIME', kind: 'text' },
    help: 'start of the period: 2h (ago), 21:02 or "2026-12-21 10:30"; default 12h',
  },
  {
    name: '--to',
    short: '-t',
    value: { name: 'TIME', kind: 'text' },
    help: 'end of the period; default now',
  },
  LOCAL_OPTION,
] as const;

const RAW_OPTION = {
  name: '--raw',
  help: "print only this node's data as JSON, for use by other nodes; a decision includes its CIB, which contains passwords",
} as const;

type HistoryWindowInput = {
  readonly from: string | undefined;
  readonly to: string | undefined;
  readonly local: boolean;
};

/** The time window set by `limit` for the rest of the session. */
const limits = new WeakMap<CrmShell, Pick<HistoryWindowInput, 'from' | 'to'>>();

export const historyShellLevel: ShellLevel = {
  name: 'history',
  overview: 'list',
  commands: [
    defineShellCommand({
      names: 'list transitions peinputs',
      help: "List the cluster's decisions and what triggered each one.",
      arguments: [
        {
          name: 'COUNT',
          kind: { from: 1, to: 999_999 },
          isOptional: true,
          help: `number of decisions to list; default ${DECISIONS_SHOWN}`,
        },
      ],
      options: [...WINDOW_OPTIONS, RAW_OPTION, JSON_OPTION],
      run: (shell, { count = DECISIONS_SHOWN, ...input }) => list(shell, count, input),
    }),
    defineShellCommand({
      names: 'show transition latest',
      help: 'Show the causes and results of a decision.',
      arguments: [
        {
          name: 'DECISION',
          kind: 'text',
          isOptional: true,
          help: 'as shown by "list"; default: the most recent',
        },
      ],
      options: [
        {
          name: '--save-input',
          value: { name: 'FILE', kind: 'file' },
          help: "write the decision's input CIB to a file for crm simulate; it contains passwords",
        },
        LOCAL_OPTION,
        RAW_OPTION,
        JSON_OPTION,
      ],
      run: show,
    }),
    defineShellCommand({
      names: 'replay',
      help: 'Recompute a decision, optionally without some of its causes.',
      arguments: [{ name: 'DECISION', kind: 'text', isOptional: true }],
      options: [
        {
          name: '--unless',
          value: { name: 'CAUSE', kind: 'text' },
          isRepeated: true,
          help: 'a cause to remove, as printed by explain: "fail-count of web on haone", "hatwo is offline"',
        },
        JSON_OPTION,
      ],
      run: replay,
    }),
    defineShellCommand({
      names: 'timeline',
      help: 'Draw a timeline of nodes, links, fence devices and resources.',
      options: [
        {
          name: '--html',
          value: { name: 'FILE', kind: 'file' },
          help: 'write the timeline as an HTML page',
        },
        ...WINDOW_OPTIONS,
      ],
      run: async (shell, { html, ...input }) => {
        const window = windowOf(shell, input);
        if (!window.ok) return reportShellError(shell, window.fault, SHELL_EXIT_USAGE);
        const { showTimeline } = await import('./timeline/command.ts');
        const isStartOpen = (input.from ?? limits.get(shell)?.from) === undefined;
        return showTimeline(shell, {
          window: window.value,
          isStartOpen,
          isLocal: input.local,
          html,
        });
      },
    }),
    defineShellCommand({
      names: 'events log',
      help: 'List the events of all nodes in chronological order.',
      arguments: [{ name: 'NODE', kind: 'node', isOptional: true, isRepeated: true }],
      options: [...WINDOW_OPTIONS, JSON_OPTION],
      run: (shell, { node, json, ...input }) =>
        events(shell, input, json, { kind: 'node', names: node }),
    }),
    defineShellCommand({
      names: 'resource',
      help: 'List the events of the given resources.',
      arguments: [{ name: 'RESOURCE', kind: 'service', isRepeated: true }],
      options: [...WINDOW_OPTIONS, JSON_OPTION],
      run: (shell, { resource, json, ...input }) =>
        events(shell, input, json, { kind: 'resource', names: resource }),
    }),
    defineShellCommand({
      names: 'node',
      help: 'List the events of the given nodes.',
      arguments: [{ name: 'NODE', kind: 'node', isRepeated: true }],
      options: [...WINDOW_OPTIONS, JSON_OPTION],
      run: (shell, { node, json, ...input }) =>
        events(shell, input, json, { kind: 'node', names: node }),
    }),
    defineShellCommand({
      names: 'limit timeframe',
      help: 'Set the time period for the other history commands in this session.',
      arguments: [
        { name: 'FROM', kind: 'text', isOptional: true, help: 'default: the last 12 hours' },
        { name: 'TO', kind: 'text', isOptional: true },
      ],
      run: limit,
    }),
    defineShellCommand({
      names: 'info',
      help: 'Show the period and the nodes that the history covers.',
      options: WINDOW_OPTIONS,
      run: info,
    }),
  ],
};

function windowOf(
  shell: CrmShell,
  { from, to }: Pick<HistoryWindowInput, 'from' | 'to'>,
): Result<ReportWindow, string> {
  const set = limits.get(shell);
  return parseReportWindow(from ?? set?.from, to ?? set?.to, shell.io.now());
}

function printJson(shell: CrmShell, value: unknown): ShellExitCode {
  shell.io.out(`${JSON.stringify(value, undefined, 2)}\n`);
  return SHELL_EXIT_OK;
}

async function list(
  shell: CrmShell,
  count: number,
  input: HistoryWindowInput & { readonly raw: boolean; readonly json: boolean },
): Promise<ShellExitCode> {
  const window = windowOf(shell, input);
  if (!window.ok) return reportShellError(shell, window.fault, SHELL_EXIT_USAGE);
  if (input.raw) return printJson(shell, await readNodeHistory(shell, window.value));
  const history = await readClusterHistory(shell, window.value, input.local);
  const isLimited = (input.from ?? input.to ?? limits.get(shell)) !== undefined;
  const { fromMs, toMs } = window.value;
  const decisions = history.decisions.filter(
    ({ atMs }) => !isLimited || (atMs >= fromMs && atMs <= toMs),
  );
  if (input.json) return printJson(shell, decisions);
  shell.io.out(decisionListText({ decisions }, count));
  return SHELL_EXIT_OK;
}

type ShowInput = {
  readonly decision: string | undefined;
  readonly saveInput: string | undefined;
  readonly local: boolean;
  readonly raw: boolean;
  readonly json: boolean;
};

async function show(
  shell: CrmShell,
  { decision: name, saveInput, local, raw, json }: ShowInput,
): Promise<ShellExitCode> {
  if (raw) return showRaw(shell, name);
  const found = await findDecisionWithEvents(shell, name, local);
  if (!found.ok) return reportShellError(shell, found.fault);
  const { decision, history } = found.value;
  const whole = await fetchDecision(shell, decision);
  if (!whole.ok) return reportShellError(shell, whole.fault);
  if (saveInput !== undefined)
    return shell.io.writeFile(saveInput, whole.value.xml).then(
      () => SHELL_EXIT_OK,
      (cause: unknown) =>
        reportShellError(shell, `cannot write ${saveInput}: ${errorMessage(cause)}`),
    );
  const story = tellDecision(history, decision, whole.value.actions);
  if (json) return printJson(shell, { ...decision, ...story });
  shell.io.out(decisionText(decision, story));
  return SHELL_EXIT_OK;
}

async function showRaw(shell: CrmShell, name: string | undefined): Promise<ShellExitCode> {
  if (!/^\d+$/.test(name ?? ''))
    return reportShellError(
      shell,
      `show --raw: expected the number of a decision made by this node, found "${name ?? ''}"`,
      SHELL_EXIT_USAGE,
    );
  const answer = await callDaemonFromShell(shell, 'decision.query', { number: Number(name) });
  return answer.ok ? printJson(shell, answer.value) : reportShellDaemonFault(shell, answer.fault);
}

type ReplayInput = {
  readonly decision: string | undefined;
  readonly unless: readonly string[];
  readonly json: boolean;
};

async function replay(
  shell: CrmShell,
  { decision: name, unless, json }: ReplayInput,
): Promise<ShellExitCode> {
  const found = await findDecisionWithEvents(shell, name, false);
  if (!found.ok) return reportShellError(shell, found.fault);
  const whole = await fetchDecision(shell, found.value.decision);
  if (!whole.ok) return reportShellError(shell, whole.fault);
  const { decisionReplayText, replayDecision } = await import('./replay.ts');
  const again = replayDecision(whole.value, unless);
  if (!again.ok) return reportShellError(shell, again.fault);
  if (json) return printJson(shell, again.value);
  shell.io.out(decisionReplayText(again.value, unless));
  return SHELL_EXIT_OK;
}

async function events(
  shell: CrmShell,
  input: HistoryWindowInput,
  isJson: boolean,
  subjects: EventSubjects,
): Promise<ShellExitCode> {
  const window = windowOf(shell, input);
  if (!window.ok) return reportShellError(shell, window.fault, SHELL_EXIT_USAGE);
  const history = await readClusterHistory(shell, window.value, input.local);
  const chosen = await selectEvents(shell, history.events, subjects);
  if (!chosen.ok) return reportShellError(shell, chosen.fault);
  const shown = chosen.value;
  if (isJson) return printJson(shell, shown);
  shell.io.out(eventListText(shown));
  return SHELL_EXIT_OK;
}

function limit(
  shell: CrmShell,
  { from, to }: { readonly from: string | undefined; readonly to: string | undefined },
): ShellExitCode {
  const window = parseReportWindow(from, to, shell.io.now());
  if (!window.ok) return reportShellError(shell, window.fault, SHELL_EXIT_USAGE);
  if (from === undefined) limits.delete(shell);
  else limits.set(shell, { from, to });
  return SHELL_EXIT_OK;
}

async function info(shell: CrmShell, input: HistoryWindowInput): Promise<ShellExitCode> {
  const window = windowOf(shell, input);
  if (!window.ok) return reportShellError(shell, window.fault, SHELL_EXIT_USAGE);
  const { fromMs, toMs } = window.value;
  const { decisions, events: seen } = await readClusterHistory(shell, window.value, input.local);
  const nodes = [...new Set(seen.flatMap((event) => event.nodes))].sort();
  const [oldest] = decisions;
  const since = oldest === undefined ? '' : `, the oldest from ${momentText(oldest.atMs)}`;
  shell.io.out(
    [
      `From ${momentText(fromMs)} to ${momentText(toMs)}`,
      `Events: ${seen.length}, from the logs of ${nodes.join(', ') || 'no node'}`,
      `Decisions: ${decisions.length}${since}`,
      '',
    ].join('\n'),
  );
  return SHELL_EXIT_OK;
}

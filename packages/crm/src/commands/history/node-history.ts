/** One node's history: its own decisions and the events in its log. */
import { access, constants } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Result } from '@holdfast/base';
import { hasErrorCode } from '@holdfast/base';
import type {
  CibVersionRecord,
  ClusterStatus,
  DecisionRecord,
  Methods,
  RpcFault,
} from '@holdfast/ipc';
import { type DaemonLogLine, parseDaemonLogLine } from '../../host/daemon-log.ts';
import { readDaemonLogs } from '../report/host-texts.ts';
import type { ReportWindow } from '../report/time-window.ts';
import { callDaemonFromShell, type CrmShell } from '../../core/shell.ts';

/** Sent between nodes as JSON. */
export type NodeHistory = {
  readonly node: string;
  /** All retained decisions. */
  readonly decisions: readonly DecisionRecord[];
  /** The events within the time window, oldest first. */
  readonly events: readonly DaemonLogLine[];
  /** One sentence for each part of the history that could not be read. */
  readonly missing: readonly string[];
};

const LOG = 'var/log/holdfast/holdfast.log';

/** The event code for a configuration change. */
export const CONFIGURATION_EVENT = 'configuration-changed';

export async function readNodeHistory(shell: CrmShell, window: ReportWindow): Promise<NodeHistory> {
  const log = await readOwnLog(shell, window);
  const logged = (log ?? '')
    .split('\n')
    .flatMap(eventOf)
    .filter(({ atMs }) => atMs >= window.fromMs && atMs <= window.toMs);
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  const node = status.ok ? status.value.node : (logged.at(-1)?.node ?? hostname());
  const decisions = await callDaemonFromShell(shell, 'decision.list', {});
  const versions = await callDaemonFromShell(shell, 'cib.history', {});
  const changes = (versions.ok ? versions.value.versions : [])
    .map(changeOf)
    .filter(({ atMs }) => atMs >= window.fromMs && atMs <= window.toMs);
  return {
    node,
    decisions: decisions.ok ? decisions.value.decisions : [],
    events: [...logged, ...changes].sort((a, b) => a.atMs - b.atMs),
    missing: [
      ...(decisions.ok ? [] : [missingDecisions(node, decisions.fault)]),
      ...(status.ok ? missingForDisk(status.value) : []),
      ...(log === undefined
        ? [`only root can read the log on ${node}, so that node's events are not shown`]
        : []),
    ],
  };
}

/** The daemon returns the log in parts of 256 KiB. */
const LOG_PARTS_MAX = 64;

/** Returns the log from the start of the window, or undefined if the user may not read it. */
async function readOwnLog(shell: CrmShell, window: ReportWindow): Promise<string | undefined> {
  const { root, isEmbedded = false } = shell.options;
  if (isEmbedded || (await access(join(root, LOG), constants.R_OK).then(() => false, isRefused)))
    return readLogFromDaemon(shell, window.fromMs);
  const logs = await readDaemonLogs(root, window);
  return logs
    .filter(({ name }) => name.includes('/holdfast.log'))
    .map(({ text }) => text)
    .join('\n');
}

async function readLogFromDaemon(shell: CrmShell, fromMs: number): Promise<string | undefined> {
  const parts: string[] = [];
  let place: Methods['log.read']['params'] = { isRotated: false };
  while (parts.length < LOG_PARTS_MAX) {
    const part: Result<Methods['log.read']['result'], RpcFault> = await callDaemonFromShell(
      shell,
      'log.read',
      place,
    );
    if (!part.ok) return undefined;
    const { text, start } = part.value;
    parts.unshift(text);
    const first = parseDaemonLogLine(text.slice(0, text.indexOf('\n')));
    if ((first?.atMs ?? Infinity) < fromMs || (start === 0 && place.isRotated)) break;
    place = start === 0 ? { isRotated: true } : { ...place, before: start };
  }
  return parts.join('');
}

function missingForDisk({ node, disks }: ClusterStatus): readonly string[] {
  if (!disks.some((each) => each.node === node)) return [];
  return [
    `${node} cannot record decisions while its disk is not writable, and deletes old ones if the disk is full (crm status)`,
  ];
}

function isRefused(cause: unknown): boolean {
  return hasErrorCode(cause, 'EACCES');
}

function missingDecisions(node: string, { message }: RpcFault): string {
  return `the decisions made by ${node} are unavailable: ${message}`;
}

/** Events that are omitted because they are redundant or irrelevant. */
const UNTOLD =
  /^(configuration|decision|ring|ring-priority|nodes|schedule|recurring-ended|tool|link-mtu)$/;
/** The info-level events to include. All other info-level events report only intermediate steps. */
const TOLD_INFOS: ReadonlySet<string> = new Set(['op-done', 'transition', 'gather', 'move-done']);

function eventOf(line: string): readonly DaemonLogLine[] {
  const read = parseDaemonLogLine(line);
  if (read === undefined || UNTOLD.test(read.event) || read.severity === 'debug') return [];
  return read.severity !== 'info' || TOLD_INFOS.has(read.event) ? [read] : [];
}

function changeOf({ version, at, user, node, words }: CibVersionRecord): DaemonLogLine {
  const what = words === '' ? '' : `: ${words}`;
  const by = user === '' ? '' : `, by ${user}`;
  return {
    // The CIB records this time only to the second.
    atMs: Date.parse(at) || 0,
    node,
    severity: 'notice',
    event: CONFIGURATION_EVENT,
    text: `configuration ${version}${what}${by}`,
  };
}

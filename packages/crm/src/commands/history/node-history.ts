/** One node's history: its own decisions and the events in its log. */
import { access, constants } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { CibVersionRecord, ClusterStatus, DecisionRecord, RpcFault } from '@holdfast/ipc';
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
  const { root } = shell.options;
  const logs = await readDaemonLogs(root, window);
  const logged = logs
    .filter(({ name }) => name.includes('/holdfast.log'))
    .flatMap(({ text }) => text.split('\n').flatMap(eventOf));
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  const node = status.ok ? status.value.node : (logged.at(-1)?.node ?? hostname());
  const decisions = await callDaemonFromShell(shell, 'decision.list', {});
  const versions = await callDaemonFromShell(shell, 'cib.history', {});
  const changes = (versions.ok ? versions.value.versions : [])
    .map(changeOf)
    .filter(({ atMs }) => atMs >= window.fromMs && atMs <= window.toMs);
  const isLogRefused = await access(join(root, LOG), constants.R_OK).then(() => false, isRefused);
  return {
    node,
    decisions: decisions.ok ? decisions.value.decisions : [],
    events: [...logged, ...changes].sort((a, b) => a.atMs - b.atMs),
    missing: [
      ...(decisions.ok ? [] : [missingDecisions(node, decisions.fault)]),
      ...(status.ok ? missingForDisk(status.value) : []),
      ...(isLogRefused
        ? [`only root can read the log on ${node}, so that node's events are not shown`]
        : []),
    ],
  };
}

function missingForDisk({ node, disks = [] }: ClusterStatus): readonly string[] {
  if (!disks.some((each) => each.node === node)) return [];
  return [
    `${node} cannot record decisions while its disk is not writable, and deletes old ones if the disk is full (crm status)`,
  ];
}

function isRefused(cause: unknown): boolean {
  return cause instanceof Error && 'code' in cause && cause.code === 'EACCES';
}

function missingDecisions(node: string, { code, message }: RpcFault): string {
  return code === 'unknown-method'
    ? `holdfastd on ${node} is an older version that does not record decisions: run crm cluster restart to complete the upgrade`
    : `the decisions made by ${node} are unavailable: ${message}`;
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

/** The `stonith_admin` queries for the fencing history. */
import { nodeName, sameNodeName } from '@holdfast/base';
import { newXmlElement } from '@holdfast/cib';
import type { FenceRecord } from '@holdfast/ipc';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { toolExitCodeOfFault } from '../exit-codes.ts';
import { fenceEventsOf } from '../monitor/fences.ts';
import { fenceEventElement } from '../monitor/xml-history.ts';
import { xmlResult } from '../pacemaker-result.ts';
import { toolFailure, toolSuccess } from '../tool.ts';

type HistoryWish = {
  /** The target node, or `*` for all nodes. */
  readonly node: string;
  /**
   * Whether to include failed and pending operations. Otherwise only each node's last successful operation is shown.
   */
  readonly isEvery: boolean;
  /** Whether to print only the timestamps, in seconds since the epoch. */
  readonly isQuiet: boolean;
  readonly isXml: boolean;
};

export function* stonithAdminHistory(call: ToolCall, wish: HistoryWish): ToolSteps<ToolResult> {
  const answer = yield* ask('fence.history', {});
  if (!answer.ok) return toolFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
  const ofNode = answer.value.entries.filter((entry) => isOf(entry, wish.node));
  const shown = wish.isEvery ? ofNode : lastSuccesses(ofNode);
  if (wish.isXml) {
    const events = fenceEventsOf(shown).map(fenceEventElement);
    const attributes = { name: 'fencing history', count: String(events.length) };
    return xmlResult(call, [newXmlElement('list', attributes, events)]);
  }
  if (wish.isQuiet && shown.length > 0) {
    return toolSuccess(shown.map((entry) => `${secondsOf(entry)}\n`).join(''));
  }
  const count = `${shown.length} event${shown.length === 1 ? '' : 's'} found`;
  return toolSuccess([...shown.map(lineOf), count].map((line) => `${line}\n`).join(''));
}

export function* stonithAdminHosts(call: ToolCall): ToolSteps<ToolResult> {
  const answer = yield* ask('fence.status', {});
  if (!answer.ok) return toolFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
  const hosts = answer.value.targets.map(({ node, isMember, stoppedBy }) => ({
    node,
    isMember,
    stoppedBy,
  }));
  return toolSuccess(`${JSON.stringify(hosts)}\n`);
}

export function* stonithAdminCleanup(call: ToolCall, node: string): ToolSteps<ToolResult> {
  const answer = yield* ask('fence.cleanup', {
    ...(node === '*' ? {} : { node }),
    user: call.user,
  });
  if (!answer.ok) return toolFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
  return toolSuccess(`cleaning up fencing-history for node ${node}\n`);
}

export function* stonithAdminLastFenced(
  call: ToolCall,
  node: string,
  isXml: boolean,
): ToolSteps<ToolResult> {
  const answer = yield* ask('fence.history', {});
  if (!answer.ok) return toolFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
  const [last] = lastSuccesses(answer.value.entries.filter((entry) => isOf(entry, node)));
  if (isXml) {
    const found = last && newXmlElement('last-fenced', { target: node, when: timeOf(last) });
    return xmlResult(call, found ? [found] : []);
  }
  if (last === undefined) return toolSuccess(`Node ${node} has never been fenced\n`);
  return toolSuccess(`Node ${node} last fenced at: ${timeOf(last)}\n`);
}

function isOf({ target }: FenceRecord, node: string): boolean {
  return node === '*' || sameNodeName(nodeName(target), nodeName(node));
}

function lastSuccesses(entries: readonly FenceRecord[]): readonly FenceRecord[] {
  const last = new Map<string, FenceRecord>();
  for (const entry of entries) {
    const known = last.get(entry.target);
    if (entry.state !== 'done' || (known?.endedAtMs ?? 0) > (entry.endedAtMs ?? 0)) continue;
    last.set(entry.target, entry);
  }
  return [...last.values()];
}

const secondsOf = ({ endedAtMs, startedAtMs }: FenceRecord): number =>
  Math.floor((endedAtMs ?? startedAtMs) / 1000);

/** Formats the time of an entry, for example `2026-11-23 22:24:12Z`. */
function timeOf(entry: FenceRecord): string {
  return `${new Date(secondsOf(entry) * 1000).toISOString().slice(0, 19).replace('T', ' ')}Z`;
}

const STATES: Readonly<Record<FenceRecord['state'], string>> = {
  done: 'successful',
  failed: 'failed',
  pending: 'pending',
  withdrawn: 'withdrawn',
};

function lineOf(entry: FenceRecord): string {
  const { action, target, state, origin } = entry;
  const when = `${entry.endedAtMs === null ? 'started' : 'completed'}='${timeOf(entry)}'`;
  return `${action} of ${target} ${STATES[state]}: delegate=${origin}, ${when}`;
}

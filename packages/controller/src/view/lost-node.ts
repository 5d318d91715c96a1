/** A node that is missing from a new view. `crm explain failover` measures the recovery from its log entry. */
import { type LogFields, type NodeName, OCF } from '@holdfast/base';
import type { HistoryEntry, ResourceHistory } from '@holdfast/cib';
import { logControllerEvent } from '../emit-effects.ts';
import { resourceBaseName } from '../operations/operation-history.ts';
import type { ControllerState } from '../state.ts';
import { markNodeAbsent } from './replica.ts';

/** One that has left, or was absent already, is not lost. */
export function recordAbsentNode(state: ControllerState, name: NodeName): void {
  const node = state.replica.nodes.get(name);
  markNodeAbsent(state.replica, name);
  if (node?.inCluster !== true || node.expected !== 'member') return;
  const active = node.history.flatMap(describeActiveResource);
  const ran = active.map(({ resource, isPromoted }) =>
    isPromoted ? `${resource} (promoted)` : resource,
  );
  const text = `${name} was lost; it was running ${ran.join(', ') || 'no resources'}`;
  logControllerEvent(state, 'warning', 'node-lost', { text, node: name, active });
}

/** Empty for what is stopped, and for fence devices, which serve no client. */
function describeActiveResource({
  resource,
  agent,
  ops,
}: ResourceHistory): NonNullable<LogFields['active']> {
  const last = ops
    .filter(({ intervalMs, task }) => intervalMs === 0 && task !== 'notify')
    .reduce<HistoryEntry | undefined>(
      (latest, op) => (latest === undefined || op.callId > latest.callId ? op : latest),
      undefined,
    );
  if (last === undefined || agent.class === 'stonith') return [];
  const name = resourceBaseName(resource);
  if (last.rc === OCF.promoted || (last.task === 'promote' && last.rc === OCF.ok))
    return [{ resource: name, isPromoted: true }];
  const isActive = last.task === 'stop' ? last.rc !== OCF.ok : last.rc === OCF.ok;
  return isActive ? [{ resource: name, isPromoted: false }] : [];
}

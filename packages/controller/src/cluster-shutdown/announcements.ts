/**
 * The transient attributes of a cluster shutdown. Each leaving node announces it, and sets `shutdown` on the other
 * members, which a DC of any release obeys. A mark distinguishes that value from a member's own request to leave.
 */
import type { Instant, NodeId, NodeName } from '@holdfast/base';
import type { CibNodeState } from '@holdfast/cib';
import { multicastClusterCommand } from '../emit-effects.ts';
import { type ControllerState, localNodeName, nodeNameOf, wallClockMs } from '../state.ts';
import type { ClusterShutdownTimes } from './shutdown-state.ts';

export const CLUSTER_SHUTDOWN_ATTRIBUTE = 'holdfast-shutdown';
const MARK = 'holdfast-shutdown-mark';

/** Returns the members that have not said goodbye. */
export function remainingMembers({ replica, witness }: ControllerState): readonly CibNodeState[] {
  return [...replica.nodes.values()].filter(
    ({ name, inCluster }) => inCluster === true && !witness.departing.has(name),
  );
}

export function announcedTimes(node: CibNodeState): ClusterShutdownTimes | undefined {
  const value = node.transientAttributes[CLUSTER_SHUTDOWN_ATTRIBUTE];
  const found = value?.match(/^\w+ (\d{1,9}) (\d{1,9})$/);
  return found ? { timeoutMs: Number(found[1]), restartAfterMs: Number(found[2]) } : undefined;
}

export function isMarked({ transientAttributes }: CibNodeState): boolean {
  return transientAttributes[MARK] !== undefined;
}

export function hasAskedToLeave({ transientAttributes: values }: CibNodeState): boolean {
  return values['shutdown'] !== undefined && values['shutdown'] !== values[MARK];
}

/** The change to `ready` makes the DC approve this node's shutdown again. */
export function announceClusterShutdown(state: ControllerState): void {
  if (state.clusterShutdown === undefined) return;
  const { times, wait, record } = state.clusterShutdown;
  const here = localNodeName(state);
  const value = `${wait === undefined ? 'ready' : 'stopping'} ${times.timeoutMs} ${times.restartAfterMs}`;
  setAttribute(state, here, CLUSTER_SHUTDOWN_ATTRIBUTE, value);
  // A request that the member makes later has a different time.
  const time = String(Math.floor(record.atMs / 1000) - 1);
  for (const { name, transientAttributes } of remainingMembers(state)) {
    if (name === here || transientAttributes['shutdown'] !== undefined) continue;
    setAttribute(state, name, MARK, time);
    setAttribute(state, name, 'shutdown', time);
  }
}

/** Lets the marked members run resources again. */
export function releaseMarkedMembers(state: ControllerState): void {
  for (const node of remainingMembers(state).filter(isMarked)) {
    if (!hasAskedToLeave(node)) setAttribute(state, node.name, 'shutdown', null);
    setAttribute(state, node.name, MARK, null);
  }
}

function setAttribute(
  state: ControllerState,
  node: NodeName,
  name: string,
  value: string | null,
): void {
  multicastClusterCommand(state, { kind: 'attribute', node, name, value });
}

/** Sets a node's `shutdown` attribute, which makes the DC stop its resources. */
export function announceShutdown(state: ControllerState, id: NodeId, now: Instant): void {
  const [node, value] = [nodeNameOf(state, id), String(Math.floor(wallClockMs(state, now) / 1000))];
  multicastClusterCommand(state, { kind: 'attribute', node, name: 'shutdown', value });
}

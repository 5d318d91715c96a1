/**
 * Remembers which nodes were stopped on purpose, until they rejoin. The list never shows that a node is down. It only
 * makes the cluster wait longer for such a node and leave its power alone, so it may be stored, copied and lost freely.
 */
import type { NodeName } from '@holdfast/base';
import { clusterOption, type Configuration, mergeNvSets, parseBoolean } from '@holdfast/cib';
import { type ControllerState, isViewMember, localNodeName } from '../state.ts';

export function recordDeparture(state: ControllerState, node: NodeName): void {
  // The first node to leave in a cluster shutdown does not see the others follow.
  const areAllLeaving = node === localNodeName(state) && state.clusterShutdown !== undefined;
  const members = [...state.config.names.values()].filter((name) => isViewMember(state, name));
  state.replica.departed = [
    ...new Set([...state.replica.departed, ...(areAllLeaving ? members : [node])]),
  ];
}

export function hasNodeFlag(
  { nodes }: Configuration,
  node: NodeName,
  flag: 'standby' | 'maintenance',
): boolean {
  const sets = nodes.find(({ name }) => name === node)?.attributes ?? [];
  return parseBoolean(mergeNvSets(sets).get(flag)) === true;
}

/** Maintenance of the whole cluster says nothing about a node that has failed. */
export function isInMaintenance(
  { store, replica }: ControllerState,
  node: NodeName,
  hasLeft = replica.departed.includes(node),
): boolean {
  if (hasNodeFlag(store.configuration, node, 'maintenance')) return true;
  return hasLeft && clusterOption(store.configuration, 'maintenance-mode');
}

/** Must be called when a view has been agreed. */
export function forgetReturnedNodes(state: ControllerState): void {
  const { replica, config } = state;
  const names = [...config.names.values()];
  replica.departed = replica.departed.filter(
    (name) => names.includes(name) && !isViewMember(state, name),
  );
}

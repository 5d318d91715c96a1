/** Nodes whose daemon left the cluster while unmanaged resources kept running. */
import { OCF_OPERATION_STATUS } from '@holdfast/base';
import {
  type CibNodeState,
  type Configuration,
  isCibNodeDaemonStopped,
  mayResourceBeActive,
  type Resource,
  type ResourceHistory,
} from '@holdfast/cib';
import { resourceBaseName } from '../operations/operation-history.ts';
import type { ControllerState } from '../state.ts';

export function activeResourceNames(history: readonly ResourceHistory[]): readonly string[] {
  const names = history
    .filter(mayResourceBeActive)
    .map(({ resource }) => resourceBaseName(resource));
  return [...new Set(names)].sort();
}

export function isBeingProbed({ ops }: ResourceHistory): boolean {
  return ops.some(
    ({ task, opStatus }) => task === 'monitor' && opStatus === OCF_OPERATION_STATUS.pending,
  );
}

/** Returns one message for each node that left with active resources. */
export function leftActiveWarnings({ replica }: ControllerState): readonly string[] {
  return [...replica.nodes.values()].filter(isCibNodeDaemonStopped).flatMap(({ name, history }) => {
    const active = activeResourceNames(history).join(', ');
    if (active === '') return [];
    return `${name} left the cluster with active resources (${active}) and must be fenced before they can be recovered: start the cluster on ${name} again, fence the node with a device (crm node fence ${name}), or stop the resources there and run crm fence confirm ${name}`;
  });
}

/**
 * Returns the state of an absent node as the scheduler must see it.
 *
 * The scheduler fences a node that left with active resources as soon as one of them is managed again. This does not
 * work if the resource was deleted or renamed, because its successor cannot be probed on that node, or if a probe
 * never finished. In those cases the node is presented as unclean.
 *
 * The `shutdown` attribute is removed, because an operator can set it and it must not make a lost node look as if it
 * had left cleanly.
 */
export function absentNodeForScheduler(
  node: CibNodeState,
  configuration: Configuration,
): CibNodeState {
  if (node.inCluster === true || node.remote) return node;
  const { shutdown, ...transientAttributes } = node.transientAttributes;
  const shown = shutdown === undefined ? node : { ...node, transientAttributes };
  const active = node.expected === 'down' ? activeResourceNames(node.history) : [];
  if (active.length === 0) return shown;
  const configured = new Set(configuration.resources.flatMap(primitiveIds));
  const isKnown =
    active.every((id) => configured.has(id)) &&
    !node.history.filter(mayResourceBeActive).some(isBeingProbed);
  return isKnown ? shown : { ...shown, expected: 'member' };
}

function primitiveIds(resource: Resource): readonly string[] {
  switch (resource.kind) {
    case 'primitive':
      return [resource.id];
    case 'group':
      return resource.members.flatMap(primitiveIds);
    case 'clone':
    case 'bundle':
      return resource.child === undefined ? [] : primitiveIds(resource.child);
  }
}

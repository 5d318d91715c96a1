/**
 * Keeps track of nodes that may be running resources, even if the configuration does not list them. Otherwise the
 * scheduler would start an unknown node's services elsewhere without fencing that node.
 */
import type { NodeName } from '@holdfast/base';
import { childElements, firstChild, type XmlElement } from '@holdfast/cib';
import { isViewMember, type ControllerState } from '../state.ts';
import { isNodeProvenDown } from '../view/replica.ts';
import { mayMinorityAct } from '../view/witness.ts';

type KnownNode = { readonly id: string; readonly name: NodeName };

/** Returns the current members and any former members that are not confirmed down. */
export function nodesThatMayRun({ replica }: ControllerState): readonly KnownNode[] {
  return [...replica.nodes.values()].filter(
    ({ name, remote }) => !remote && !isNodeProvenDown(replica, name),
  );
}

/**
 * Returns the nodes of corosync.conf about which this partition knows nothing, if they may be running resources.
 *
 * A node that was deleted from the CIB can still start, and only the members that meet it add it again. A majority
 * always includes one of those members, but a minority or a node that started alone may not. A node that a reload has
 * just added is omitted, because it is about to join and must not be fenced.
 */
export function unseenConfiguredNodes(state: ControllerState): readonly KnownNode[] {
  const { config, initialNodes, local, replica } = state;
  if (local.start !== 'alone' && !mayMinorityAct(state)) return [];
  return [...config.names]
    .filter(([id, name]) => initialNodes.has(id) && !replica.nodes.has(name))
    .map(([id, name]) => ({ id: String(id), name }));
}

/**
 * Returns an error message if `root` would remove a node that may still be running resources, or undefined otherwise.
 */
export function forgottenNodeRefusal(state: ControllerState, root: XmlElement): string | undefined {
  const section = firstChild(firstChild(root, 'configuration'), 'nodes');
  const kept = new Set(
    section && childElements(section, 'node').map(({ attributes }) => attributes['uname']),
  );
  const forgotten = state.store.configuration.nodes.find(
    ({ name, kind }) =>
      kind === 'member' &&
      !kept.has(name) &&
      // A current member is added back to the configuration immediately.
      !isViewMember(state, name) &&
      !isNodeProvenDown(state.replica, name),
  );
  if (forgotten === undefined) return undefined;
  const { name } = forgotten;
  return `${name} may still be running its services: it has neither stopped them nor been fenced, and it will not be fenced once it is removed. Fence it (crm node fence ${name}), or verify that it is powered off and run crm fence confirm ${name}; then try again`;
}

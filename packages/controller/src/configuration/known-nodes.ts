/**
 * Nodes that may run something stay known, whatever the configuration names: the scheduler fences none that
 * it does not know, and starts their services elsewhere.
 */
import type { NodeName } from '@holdfast/base';
import { childElements, firstChild, type XmlElement } from '@holdfast/cib';
import { isViewMember, type ControllerState } from '../state.ts';
import { isNodeProvenDown } from '../view/replica.ts';

type KnownNode = { readonly id: string; readonly name: NodeName };

/** Members, and whoever was one and is not proven down. */
export function nodesThatMayRun({ replica }: ControllerState): readonly KnownNode[] {
  return [...replica.nodes.values()].filter(
    ({ name, remote }) => !remote && !isNodeProvenDown(replica, name),
  );
}

/** Why this document may not take the place of the one in force; undefined: it forgets nobody who may run. */
export function forgottenNodeRefusal(state: ControllerState, root: XmlElement): string | undefined {
  const section = firstChild(firstChild(root, 'configuration'), 'nodes');
  const kept = new Set(
    section && childElements(section, 'node').map(({ attributes }) => attributes['uname']),
  );
  const forgotten = state.store.configuration.nodes.find(
    ({ name, kind }) =>
      kind === 'member' &&
      !kept.has(name) &&
      // A member is written into the configuration again at once.
      !isViewMember(state, name) &&
      !isNodeProvenDown(state.replica, name),
  );
  if (forgotten === undefined) return undefined;
  const { name } = forgotten;
  return `${name} may still be running its services: it has neither stopped them nor been fenced, and a removed node is never fenced. Fence it (crm node fence ${name}), or verify that it is off and confirm this (crm fence confirm ${name}); then try again`;
}

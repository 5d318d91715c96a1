/** The location constraint with which the fence-peer handler allows the promoted role on only one node. */
import {
  DRBD_FENCE_PREFIX,
  everyElement,
  formatXml,
  isCibNodeDaemonStopped,
  newXmlElement,
  type XmlElement,
} from '@holdfast/cib';
import { drbdFailedDiskPath, drbdYieldPath } from '@holdfast/drbd';
import { readNodeMachine } from '@holdfast/node';
import type { Host } from '@holdfast/world';
import { type ResourceDesign, topIdOf } from '../scenario/scenario.ts';

export const DRBD_RESOURCE = 'r0';
/** While this file exists, the node leaves the constraint to its peer. */
export const YIELD_PATH = drbdYieldPath(DRBD_RESOURCE);
export const FAILED_DISK_PATH = drbdFailedDiskPath(DRBD_RESOURCE);

type Place = { readonly host: Host; readonly design: ResourceDesign };

/** The agent keeps a `copy` of the handler's constraint while it removes the `original`. */
export type ConstraintKind = 'original' | 'copy';

/** The agent needs LINBIT's IDs. */
function idOf(design: ResourceDesign, kind: ConstraintKind): string {
  return `${DRBD_FENCE_PREFIX}${DRBD_RESOURCE}${kind === 'copy' ? '-copy' : ''}-${topIdOf(design)}`;
}

export function createWords(
  kind: ConstraintKind,
  design: ResourceDesign,
  node: string,
): readonly string[] {
  const id = idOf(design, kind);
  const test = { id: `${id}-expr`, attribute: '#uname', operation: 'ne', value: node };
  const rule = { id: `${id}-rule`, role: 'Promoted', score: '-INFINITY' };
  const constraint = newXmlElement('rsc_location', { id, rsc: topIdOf(design) }, [
    newXmlElement('rule', rule, [newXmlElement('expression', test)]),
  ]);
  return ['--create', '--scope', 'constraints', '--xml-text', formatXml(constraint)];
}

export function deleteWords(kind: ConstraintKind, design: ResourceDesign): readonly string[] {
  return ['--delete', '--xpath', `//rsc_location[@id='${idOf(design, kind)}']`];
}

/** Returns the only node that may be promoted, or undefined if the host's daemon has no such constraint. */
export function allowedNode(
  { host: { daemon }, design }: Place,
  kind: ConstraintKind,
): string | undefined {
  return daemon && findOwner(daemon.node.controller.store.root, idOf(design, kind));
}

/** Returns true if the configuration on the host's disk allows only `node` to be promoted. */
export function isConstraintStored({ host, design }: Place, node: string): boolean {
  return findOwner(host.disk.read().root, idOf(design, 'original')) === node;
}

function findOwner(root: XmlElement, id: string): string | undefined {
  const found = [...everyElement(root)].find(({ attributes }) => attributes['id'] === id);
  return (
    found &&
    [...everyElement(found)].find(({ attributes }) => 'value' in attributes)?.attributes['value']
  );
}

/** Returns the state of the peer as the host's daemon sees it, or undefined unless it is a member or confirmed down. */
export function peerState({ daemon }: Host, peer: string): 'member' | 'down' | undefined {
  const nodes = daemon === undefined ? [] : readNodeMachine(daemon.node).cib.status.nodes;
  const state = nodes.find(({ name }) => name === peer);
  if (state?.daemonOnline === true) return 'member';
  return isCibNodeDaemonStopped(state) ? 'down' : undefined;
}

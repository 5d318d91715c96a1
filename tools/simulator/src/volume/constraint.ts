/** The location constraint with which the fence-peer handler allows the promoted role on only one node. */
import {
  DRBD_FENCE_PREFIX,
  everyElement,
  formatXml,
  isCibNodeDaemonStopped,
  newXmlElement,
} from '@holdfast/cib';
import { readNodeMachine } from '@holdfast/node';
import type { Host } from '@holdfast/world';

/** The agent keeps a `copy` of the handler's constraint while it removes the `original`. */
export type ConstraintKind = 'original' | 'copy';

export function createWords(kind: ConstraintKind, clone: string, node: string): readonly string[] {
  const id = DRBD_FENCE_PREFIX + kind;
  const test = { id: `${id}-expr`, attribute: '#uname', operation: 'ne', value: node };
  const rule = { id: `${id}-rule`, role: 'Promoted', score: '-INFINITY' };
  const constraint = newXmlElement('rsc_location', { id, rsc: clone }, [
    newXmlElement('rule', rule, [newXmlElement('expression', test)]),
  ]);
  return ['--create', '--scope', 'constraints', '--xml-text', formatXml(constraint)];
}

export function deleteWords(kind: ConstraintKind, node: string): readonly string[] {
  const id = DRBD_FENCE_PREFIX + kind;
  return ['--delete', '--xpath', `//rsc_location[@id='${id}'][.//expression[@value='${node}']]`];
}

/** Returns the only node that may be promoted, or undefined if the host's daemon has no such constraint. */
export function allowedNode({ daemon }: Host, kind: ConstraintKind): string | undefined {
  const elements = daemon === undefined ? [] : [...everyElement(daemon.node.controller.store.root)];
  const id = `${DRBD_FENCE_PREFIX}${kind}-expr`;
  return elements.find(({ attributes }) => attributes['id'] === id)?.attributes['value'];
}

/** Returns the state of the peer as the host's daemon sees it, or undefined unless it is a member or confirmed down. */
export function peerState({ daemon }: Host, peer: string): 'member' | 'down' | undefined {
  const nodes = daemon === undefined ? [] : readNodeMachine(daemon.node).cib.status.nodes;
  const state = nodes.find(({ name }) => name === peer);
  if (state?.daemonOnline === true) return 'member';
  return isCibNodeDaemonStopped(state) ? 'down' : undefined;
}

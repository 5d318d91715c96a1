/** Keeps a starting node out of a cluster whose release it cannot work with (decision 0045). */
import type { Instant, NodeId } from '@holdfast/base';
import { emitEffect, logEvent } from '../emit-effects.ts';
import type { ControllerInput } from '../inputs-and-effects.ts';
import { type ControllerState, hasOtherMembers, localNodeName, nodeNameOf } from '../state.ts';
import { activeResourceNames } from './left-active.ts';
import { PREVIOUS_RELEASE } from './previous-release.ts';

/** Begins an ordinary shutdown, so that the other members record this node as stopped and do not fence it. */
export function stayOut(
  state: ControllerState,
  { nodes, isOursTooOld }: { readonly nodes: readonly NodeId[]; readonly isOursTooOld: boolean },
  now: Instant,
): void {
  if (state.leavingSince !== undefined) return;
  const here = localNodeName(state);
  const there = nodes.map((id) => nodeNameOf(state, id)).join(', ');
  const why = isOursTooOld
    ? `its Holdfast is too old for that on ${there}; install the same release on ${here}`
    : `Holdfast on ${there} is older than ${PREVIOUS_RELEASE}; upgrade ${there} to ${PREVIOUS_RELEASE} or later, and ${here} will join by itself`;
  const text = `${here} stays out of the cluster because ${why}`;
  state.leavingSince = now;
  state.releases.stayOut = { nodes, text };
  logEvent(state, 'error', 'protocol', text);
}

/**
 * Handles a running node that has no ring protocol in common with this one. If this node is alone and runs nothing, it
 * leaves at once. In an ordinary shutdown, it would first fence the other node as unseen.
 */
export function onIncompatibleNode(
  state: ControllerState,
  { node, isOursTooOld }: ControllerInput & { kind: 'incompatible' },
  now: Instant,
): void {
  if (hasOtherMembers(state) || activeResourceNames(state.local.own.history).length > 0) return;
  stayOut(state, { nodes: [node], isOursTooOld }, now);
  emitEffect(state, { kind: 'leave', stayOut: state.releases.stayOut });
}

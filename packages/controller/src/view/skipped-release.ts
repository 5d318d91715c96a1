/**
 * Refuses members with 0.4.0 or 0.5.0 (decision 0045). Remove in 0.8.0.
 *
 * These releases have the ring protocol of 0.6.0, so only their offers reveal them. By then they are in the ring, and a
 * member that simply disappeared would be fenced. One side therefore leaves by an ordinary shutdown: this node, unless
 * its own partition runs resources and the outdated members run none.
 */
import type { Instant, NodeId, NodeName } from '@holdfast/base';
import type { ViewOffer } from '../commands.ts';
import { logEvent, multicastClusterCommand } from '../emit-effects.ts';
import { type ControllerState, nodeNameOf, wallClockMs } from '../state.ts';
import { activeResourceNames, isBeingProbed } from './left-active.ts';
import { PREVIOUS_PROTOCOL } from './previous-release.ts';
import { stayOut } from './stay-out.ts';

function isServing({ history }: ViewOffer): boolean {
  return activeResourceNames(history).length > 0;
}

/** Must be called when a view has been agreed. */
export function refuseOutdatedMembers(
  state: ControllerState,
  offers: ReadonlyMap<NodeId, ViewOffer>,
  now: Instant,
): void {
  const { config, releases } = state;
  for (const id of offers.keys()) releases.refused.delete(nodeNameOf(state, id));
  const own = offers.get(config.self);
  if (releases.protocols.get(config.self) !== PREVIOUS_PROTOCOL || own?.canYield !== true) return;
  const outdated = new Map([...offers].filter(([, offer]) => offer.canYield !== true));
  if (outdated.size === 0) return;
  const isPartitionServing = [...offers.values()].some(
    (offer) => offer.previous === own.previous && isServing(offer),
  );
  if (isPartitionServing && ![...outdated.values()].some(isServing))
    for (const id of outdated.keys()) shutDown(state, nodeNameOf(state, id), now);
  else stayOut(state, { nodes: [...outdated.keys()], isOursTooOld: false }, now);
}

function shutDown(state: ControllerState, node: NodeName, now: Instant): void {
  state.releases.refused.add(node);
  logEvent(state, 'error', 'protocol', describeRefusal(node));
  const value = String(Math.floor(wallClockMs(state, now) / 1000));
  multicastClusterCommand(state, { kind: 'attribute', node, name: 'shutdown', value });
}

/**
 * Handles the DC's approval of a shutdown. The outdated daemon ignores it, because it has not asked to leave, but exits
 * when it receives a goodbye in its name. It stays, and starts nothing, while an unmanaged resource is active on it.
 */
export function dismissRefusedMember(state: ControllerState, node: NodeName): void {
  if (!state.releases.refused.has(node) || state.witness.departing.has(node)) return;
  const history = state.replica.nodes.get(node)?.history ?? [];
  if (activeResourceNames(history).length > 0 || history.some(isBeingProbed)) return;
  multicastClusterCommand(state, { kind: 'goodbye', node, active: [] });
}

export function refusedMemberWarnings({ releases }: ControllerState): readonly string[] {
  return [...releases.refused].map(describeRefusal);
}

function describeRefusal(node: NodeName): string {
  return `${node} was refused because its Holdfast is older than 0.6.0; upgrade it to 0.6.0 or later, then run crm cluster start there`;
}

/**
 * Refuses members with 0.4.0 or 0.5.0 (decision 0045). Remove in 0.8.0.
 *
 * These releases have the ring protocol of 0.6.0, so only their offers reveal them. By then they are in the ring, and a
 * member that simply disappeared would be fenced. One side therefore leaves by an ordinary shutdown: this node, unless
 * its own partition runs resources and the outdated members run none.
 *
 * The shutdown is announced before the last offer. Otherwise, the DC could begin to move a service to the leaving node.
 */
import type { Instant, NodeId, NodeName } from '@holdfast/base';
import { announceShutdown } from '../cluster-shutdown/announcements.ts';
import type { ViewOffer } from '../commands.ts';
import { logEvent, multicastClusterCommand } from '../emit-effects.ts';
import type { ViewMembership } from '../inputs-and-effects.ts';
import { sendViewOffer } from '../resume/record-file.ts';
import { type ControllerState, nodeNameOf } from '../state.ts';
import { activeResourceNames, isBeingProbed } from './left-active.ts';
import { PREVIOUS_PROTOCOL } from './previous-release.ts';
import { stayOut } from './stay-out.ts';

type Offers = ReadonlyMap<NodeId, ViewOffer>;

/** Sends this node's offer after those of the older members, and of the current ones that have a lower ID. */
export function offerAfterOlderMembers(
  state: ControllerState,
  { members, older = [] }: ViewMembership,
  offer: ViewOffer,
): void {
  const after = members.filter((id) => older.includes(id) || id < state.config.self);
  state.releases.waiting = older.length === 0 ? undefined : { offer, after };
  state.resume.heldOffer = undefined;
  if (older.length === 0) sendViewOffer(state, offer);
}

/** Must be called after each offer. */
export function sendWaitingOffer(
  state: ControllerState,
  { members, offers }: { readonly members: readonly NodeId[]; readonly offers: Offers },
  now: Instant,
): void {
  const { config, releases } = state;
  if (releases.waiting?.after.every((id) => offers.has(id)) !== true) return;
  const { offer } = releases.waiting;
  releases.waiting = undefined;
  const all = new Map([...offers, [config.self, offer]]);
  if (all.size === members.length)
    for (const id of leaversFor(all, config.self)) announceShutdown(state, id, now);
  sendViewOffer(state, offer);
}

function outdatedIn(offers: Offers): readonly NodeId[] {
  return [...offers].flatMap(([id, { canYield }]) => (canYield === true ? [] : id));
}

/** Returns the members that `self` wants to leave: none, the outdated ones, or itself. */
function leaversFor(offers: Offers, self: NodeId): readonly NodeId[] {
  const outdated = outdatedIn(offers);
  if (outdated.length === 0 || outdated.includes(self)) return [];
  const serving = [...offers].filter(
    ([, { history, transientAttributes }]) =>
      activeResourceNames(history).length > 0 && transientAttributes['shutdown'] === undefined,
  );
  const staysIn =
    serving.some(([, { previous }]) => previous === offers.get(self)?.previous) &&
    !serving.some(([id]) => outdated.includes(id));
  return staysIn ? outdated : [self];
}

/** Must be called when a view has been agreed. */
export function refuseOutdatedMembers(state: ControllerState, offers: Offers, now: Instant): void {
  const { config, releases } = state;
  for (const id of offers.keys()) releases.refused.delete(nodeNameOf(state, id));
  if (releases.protocols.get(config.self) !== PREVIOUS_PROTOCOL) return;
  for (const id of leaversFor(offers, config.self)) {
    if (id === config.self) stayOut(state, { nodes: outdatedIn(offers), isOursTooOld: false }, now);
    else {
      releases.refused.add(nodeNameOf(state, id));
      logEvent(state, 'error', 'protocol', describeRefusal(nodeNameOf(state, id)));
      announceShutdown(state, id, now);
    }
  }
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

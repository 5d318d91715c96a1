/** Changes of the configuration that this node was asked for, on their way into the stream. */
import type { Instant } from '@holdfast/base';
import {
  cibChangeBetween,
  cibConfigurationElement,
  clusterOption,
  diffCib,
  sameXml,
  staleCibBase,
  type XmlElement,
} from '@holdfast/cib';
import { statusTimeText } from '@holdfast/status';
import { BATCH_PROTOCOL } from '../command-codec.ts';
import type { ConfigurationChangeNote } from '../inputs-and-effects.ts';
import { type ControllerState, controllerWallClockMs, localNodeName } from '../state.ts';
import { applyProposedOperation } from '../store/apply-proposals.ts';
import { replicatedCibVersion } from '../store/cib-store.ts';
import type { CibProposalOrigin, ProposedCibOperation } from '../store/store-inputs-and-effects.ts';
import { multicastCibProposal, PROPOSALS_MAX } from './gathering.ts';
import { forgottenNodeRefusal } from './known-nodes.ts';
import { refuseOperatorRequest } from './proposals.ts';

/** A whole document. It is refused where it was not made from the version in force. */
export function proposeReplacement(
  state: ControllerState,
  id: string,
  request: Author & { readonly base: string; readonly root: XmlElement },
  now: Instant,
): void {
  if (!isAgreed(state, id) || !mayPropose(state, id, request.note)) return;
  const stale = staleCibBase(replicatedCibVersion(state.store), request.base);
  if (stale !== undefined) refuseOperatorRequest(state, id, 'stale', stale);
  else if (mayForgetNodes(state, id, request.root)) multicastPatch(state, id, request, now);
}

/**
 * False: the asker has his answer. Another member's configuration may be about to take the place of ours, with
 * the same version: a patch that was made from ours would make anything of it.
 */
function isAgreed(state: ControllerState, id: string): boolean {
  if (state.view.kind === 'agreed') return true;
  const text = 'the nodes are agreeing on a new membership; try again in a moment';
  refuseOperatorRequest(state, id, 'not-ready', text);
  return false;
}

type Author = {
  readonly user: string;
  readonly note?: ConfigurationChangeNote | undefined;
};

/** An operation is made on whatever is in force when its turn comes. */
export function proposeOperation(
  state: ControllerState,
  id: string,
  { operation, user, note }: Author & { readonly operation: ProposedCibOperation },
  now: Instant,
): void {
  if (state.protocol < BATCH_PROTOCOL) {
    if (!mayPropose(state, id, note)) return;
    state.waiting.set(id, { kind: 'operation', operation, user, isProposed: false, attempts: 1 });
    return;
  }
  if (!mayPropose(state, id)) return;
  if (performHere(state, id, { operation, isVerified: true }, now) === undefined) return;
  multicastOperation(state, id, { operation, user, note }, now);
}

/** `root` in the place of the configuration in force, as a proposal of the cluster's own. */
export function proposeOwnChange(
  state: ControllerState,
  id: string,
  root: XmlElement,
  now: Instant,
): void {
  const change = cibChangeBetween(
    cibConfigurationElement(state.store.root),
    cibConfigurationElement(root),
  );
  proposeOwnOperation(state, id, { operation: { kind: 'change', change } }, now);
}

/** An operation of the cluster's own; whoever wants it sees whether it was done. `client`: for the history. */
export function proposeOwnOperation(
  state: ControllerState,
  id: string,
  { operation, client }: { readonly operation: ProposedCibOperation; readonly client?: string },
  now: Instant,
): void {
  const user = 'holdfast';
  if (state.protocol < BATCH_PROTOCOL) {
    const applied = applyProposedOperation(state.store.root, operation, true);
    if (applied.ok) multicastPatch(state, id, { root: applied.value, user }, now);
    return;
  }
  multicastOperation(state, id, { operation, user, note: { client } }, now);
}

/**
 * Older members know documents alone. Operations go one at a time, each made from what the one before it has
 * left, and the next one waits until that is stored everywhere, so that other members have their turn.
 */
export function proposeWaitingOperations(state: ControllerState, now: Instant): void {
  if (state.view.kind !== 'agreed') return;
  for (const [id, waiting] of state.waiting) {
    if (waiting.kind === 'storing') return;
    if (waiting.kind !== 'operation') continue;
    if (waiting.isProposed) return;
    const { operation, user } = waiting;
    state.waiting.set(id, { ...waiting, isProposed: true });
    // Others may have changed the configuration since it was verified.
    const asked = { operation, isVerified: false };
    const root = mayPropose(state, id) ? performHere(state, id, asked, now) : undefined;
    if (root === undefined) continue;
    multicastPatch(state, id, { root, user }, now);
    return;
  }
}

/** With that policy each part goes on for itself; the receipt says that the change is not safe. */
export function mayChangeConfiguration({ quorum, store, view }: ControllerState): boolean {
  // While a quorum device decides, the last count means nothing.
  const isCounted = view.kind !== 'agreed' || view.isCounted;
  const isIgnored = clusterOption(store.configuration, 'no-quorum-policy') === 'ignore';
  return (isCounted && quorum.quorate) || isIgnored;
}

/** False: the asker has his answer. */
function mayPropose(
  state: ControllerState,
  id: string,
  note: ConfigurationChangeNote = {},
): boolean {
  if (note.confirmWithinMs !== undefined && state.protocol < BATCH_PROTOCOL) {
    const text =
      'a member runs an older version of Holdfast that cannot roll back a change automatically; commit without "confirmed", or upgrade every node first';
    refuseOperatorRequest(state, id, 'refused', text);
    return false;
  }
  if (!mayChangeConfiguration(state)) {
    const text =
      'the configuration cannot be changed, because this partition has no quorum (see crm explain quorum)';
    refuseOperatorRequest(state, id, 'no-quorum', text);
    return false;
  }
  if (state.proposals.length < PROPOSALS_MAX) return true;
  const text = 'too many changes are in progress; try again';
  refuseOperatorRequest(state, id, 'not-ready', text);
  return false;
}

/** False: the asker has his answer. */
function mayForgetNodes(state: ControllerState, id: string, root: XmlElement): boolean {
  const refusal = forgottenNodeRefusal(state, root);
  if (refusal !== undefined) refuseOperatorRequest(state, id, 'unsafe', refusal);
  return refusal === undefined;
}

/**
 * What the operation would make of the configuration in force; undefined: nothing is to be proposed.
 * `isVerified`: it was made and verified on that configuration.
 */
function performHere(
  state: ControllerState,
  id: string,
  {
    operation,
    isVerified,
  }: { readonly operation: ProposedCibOperation; readonly isVerified: boolean },
  now: Instant,
): XmlElement | undefined {
  const { root } = state.store;
  const applied = applyProposedOperation(root, operation, isVerified);
  if (!applied.ok) {
    const text = applied.fault.replace(/^stale: /, '');
    refuseOperatorRequest(state, id, 'stale', text);
    return undefined;
  }
  if (!mayForgetNodes(state, id, applied.value)) return undefined;
  const isAlone = [...state.waiting].every(([other, { kind }]) => other === id || kind !== 'sent');
  // What this node has proposed before may undo it.
  if (!isAlone || !sameXml(applied.value, root)) return applied.value;
  const version = replicatedCibVersion(state.store);
  state.waiting.set(id, { kind: 'storing', version, since: now });
  return undefined;
}

function multicastPatch(
  state: ControllerState,
  id: string,
  { root, ...author }: Author & { readonly root: XmlElement },
  now: Instant,
): void {
  const patch = diffCib(state.store.root, root);
  const proposal = { ...proposalOrigin(state, id, author, now), patch };
  multicastCibProposal(state, { kind: 'propose', proposal });
}

function multicastOperation(
  state: ControllerState,
  id: string,
  { operation, ...author }: Author & { readonly operation: ProposedCibOperation },
  now: Instant,
): void {
  const proposal = { ...proposalOrigin(state, id, author, now), operation };
  multicastCibProposal(state, { kind: 'propose-operation', proposal });
}

/** All that a proposal says besides the change itself. */
function proposalOrigin(
  state: ControllerState,
  id: string,
  { user, note: { client = '', confirmWithinMs } = {} }: Author,
  now: Instant,
): CibProposalOrigin {
  const { view, protocol, store } = state;
  const wallMs = controllerWallClockMs(state, now);
  const writtenAt = statusTimeText(new Date(wallMs));
  const origin = { id, base: baseOf(state), user, origin: localNodeName(state), writtenAt };
  // Older members would leave the attributes that come of the rest as they are.
  if (protocol < BATCH_PROTOCOL) return origin;
  const isSafe = view.kind === 'agreed' && view.authoritative;
  return {
    ...origin,
    client,
    ...(isSafe ? {} : { atRiskInTerm: store.term }),
    ...(confirmWithinMs === undefined
      ? {}
      : { confirmWithinMs, confirmUntilMs: wallMs + confirmWithinMs }),
  };
}

/** Empty until the members have agreed: what they agree on may have our version, and be another one. */
function baseOf({ store, view }: ControllerState): string {
  if (view.kind !== 'agreed') return '';
  const { adminEpoch, epoch } = replicatedCibVersion(store);
  return `${adminEpoch}.${epoch}`;
}

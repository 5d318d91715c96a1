/**
 * When the next changes go to the disks. Many who change something over and over are answered together, and come
 * again together: begun with the first one who is back, a batch would leave the others to the next, and each change
 * would wait for two flushes. Every member counts the same proposals, and so begins at the same place of the stream.
 *
 * Meanwhile a member holds its own proposals until its askers are all back, and multicasts them together: one by one,
 * each would take a rotation of the token and wake every member.
 */
import { earliestInstant, type Instant, instantAfter, milliseconds } from '@holdfast/base';
import { GATHERING_PROTOCOL } from '../command-codec.ts';
import type { ClusterCommand } from '../commands.ts';
import { multicastClusterCommand } from '../emit-effects.ts';
import { type CibProposalBatch, type ControllerState, isDc } from '../state.ts';

/** Proposals in the stream at once; further requests are told to try again. */
export const PROPOSALS_MAX = 256;

/**
 * To be answered and to come again takes about as long as the batch took, and a moment for each answer and request.
 * Who needs much longer is not waited for.
 */
const GATHERING_FACTOR = 2;
const GATHERING_MS_EACH = 0.5;
const GATHERING_MS_MAX = 20;
/** Held proposals are sent after this share of the wait, to be in the stream before the DC ends it. */
const HOLDING_SHARE = 0.75;

/** To be called when a batch is in force. False: the next one is to begin at once. */
export function gatherProposals(
  state: ControllerState,
  { proposals, since }: CibProposalBatch,
  now: Instant,
): boolean {
  const count = Math.min(proposals.length + state.proposals.length, PROPOSALS_MAX);
  const isAlone = count < 2 || state.proposals.length >= count;
  if (state.protocol < GATHERING_PROTOCOL || isAlone) return false;
  const wantedMs = GATHERING_FACTOR * (now - since) + GATHERING_MS_EACH * count;
  const waitMs = Math.min(wantedMs, GATHERING_MS_MAX);
  state.gathering = { count, until: instantAfter(now, milliseconds(waitMs)), isEndSaid: false };
  const own = proposals.filter(({ from }) => from === state.config.self).length;
  const until = instantAfter(now, milliseconds(waitMs * HOLDING_SHARE));
  if (own > 1) state.heldProposals = { count: own, until, commands: [] };
  return true;
}

/** Every proposal of this node goes this way, so that they stay in order. */
export function multicastCibProposal(state: ControllerState, command: ClusterCommand): void {
  const held = state.heldProposals;
  if (held === undefined) multicastClusterCommand(state, command);
  else if (held.commands.push(command) >= held.count) releaseHeldProposals(state);
}

export function releaseHeldProposals(state: ControllerState): void {
  const commands = state.heldProposals?.commands ?? [];
  state.heldProposals = undefined;
  for (const command of commands) multicastClusterCommand(state, command);
}

/** Some of those who were answered have not come again: the DC says when the others go without them. */
export function endCibGatheringInTime(state: ControllerState, now: Instant): void {
  const { gathering, heldProposals } = state;
  if (heldProposals !== undefined && heldProposals.until <= now) releaseHeldProposals(state);
  const due = gatheringEnd(state);
  if (gathering === undefined || due === undefined || due > now) return;
  state.gathering = { ...gathering, isEndSaid: true };
  multicastClusterCommand(state, { kind: 'next-batch' });
}

export function cibGatheringDeadline(state: ControllerState): Instant | undefined {
  return earliestInstant(state.heldProposals?.until, gatheringEnd(state));
}

function gatheringEnd(state: ControllerState): Instant | undefined {
  const { gathering } = state;
  return isDc(state) && gathering?.isEndSaid === false ? gathering.until : undefined;
}

/**
 * The quorum state machine, which decides from the votes whether this partition may act.
 *
 * Every member decides based on the information that all members contributed to the membership, and on orders that
 * all members receive at the same point in the message order. All members therefore reach the same decision (T9.26,
 * T9.34).
 */
import { assert, instantAfter, earliestInstant, type Instant, note } from '@holdfast/base';
import { onReread, stopReload } from './conf-reload.ts';
import { onAsk, onVotingOrder } from './apply-order.ts';
import type { QuorumEffect, QuorumInput, QuorumMember } from './protocol.ts';
import { runAndPersistVotes, countVotes } from './count.ts';
import { doesDeviceDecide, type QuorumState, tallyVotes } from './state.ts';
import { memberName, quorumView } from './view.ts';
import type { QuorumDeviceVote } from './orders.ts';
import { agreedExpectedVotes, memberVotes } from './votes.ts';

export function stepQuorum(state: QuorumState, input: QuorumInput, now: Instant): QuorumEffect[] {
  switch (input.kind) {
    case 'membership':
      return onMembership(state, input.members, input.ringSeq, now);
    case 'order':
      return runAndPersistVotes(state, () => onVotingOrder(state, input.from, input.order, now));
    case 'ask':
      return onAsk(state, input.id, input.ask);
    case 'device':
      return onDevice(state, input, now);
    case 'leaving':
      return runAndPersistVotes(state, () => onLeaving(state, input.id));
    case 'reread':
      return onReread(state, input.of, input.reading);
    case 'tick':
      return onTick(state, now);
  }
}

export function quorumDeadline(state: QuorumState): Instant | undefined {
  return earliestInstant(
    isSpokesman(state) ? earliestInstant(state.shrinkAt, state.pendingUntil) : undefined,
    state.heard?.staleAt,
  );
}

/** Returns true if this is the member with the lowest ID, which multicasts timeouts on behalf of all members. */
function isSpokesman({ config, members }: QuorumState): boolean {
  return members[0]?.id === config.self;
}

function onMembership(
  state: QuorumState,
  members: readonly QuorumMember[],
  ringSeq: number,
  now: Instant,
): QuorumEffect[] {
  const { device } = state.config;
  const lost = [...loseAsks(state), ...stopReload(state)];
  const before = strangerWords(state);
  state.members = [...members].sort((a, b) => a.id - b.id);
  state.ringSeq = ringSeq;
  state.casts.clear();
  state.leavers.clear();
  state.isOverridden = false;
  state.shrinkAt = undefined;
  state.pendingUntil = undefined;
  state.passedOn = undefined;
  const effects = [...lost, ...tellStrangers(state, before)];
  if (device === undefined) return [...effects, ...countVotes(state, now)];
  const ids = state.members.map(({ id }) => id);
  effects.push({ kind: 'device-poll', ringSeq, members: ids });
  const expectedVotes = agreedExpectedVotes(state.config, members, tallyVotes(state).seen);
  const isAsked = members.some(({ info }) => info.hasDevice);
  if (!isAsked || !doesDeviceDecide(state, expectedVotes))
    return [...effects, ...countVotes(state, now)];
  // A vote granted to the previous ring is void in this one. Until the device has responded for this ring, the
  // partition is not quorate, but running resources are left alone because no new count is reported (T5.37, T7.49).
  state.pendingUntil = instantAfter(now, device.syncTimeoutMs);
  if (state.heard !== undefined) {
    const silentUntil = instantAfter(state.pendingUntil, device.timeoutMs);
    state.heard = { ...state.heard, staleAt: silentUntil };
  }
  return effects;
}

function loseAsks(state: QuorumState): QuorumEffect[] {
  const lost = [...state.asks.keys()];
  state.asks.clear();
  const text =
    'the membership changed before the request completed; check whether the request took effect, and retry if it did not';
  return lost.map((id) => ({ kind: 'answer', id, isDone: false, text }));
}

function onTick(state: QuorumState, now: Instant): QuorumEffect[] {
  const effects: QuorumEffect[] = [];
  const { ringSeq, shrinkAt, pendingUntil, heard } = state;
  if (heard !== undefined && heard.staleAt <= now) {
    state.heard = undefined;
    effects.push(...passOn(state, 'none'));
  }
  if (!isSpokesman(state)) return effects;
  if (shrinkAt !== undefined && shrinkAt <= now) {
    state.shrinkAt = undefined;
    const expectedVotes = memberVotes(state.members);
    effects.push({ kind: 'order', order: { kind: 'shrink', ringSeq, expectedVotes } });
  }
  const { device } = state.config;
  if (device !== undefined && pendingUntil !== undefined && pendingUntil <= now) {
    state.pendingUntil = instantAfter(now, device.syncTimeoutMs);
    effects.push({ kind: 'order', order: { kind: 'device-late', ringSeq } });
  }
  return effects;
}

/** Multicasts the device's vote to all members. A repeated identical vote only extends its validity. */
function onDevice(
  state: QuorumState,
  { cast, ringSeq, until }: QuorumInput & { kind: 'device' },
  now: Instant,
): QuorumEffect[] {
  const { device } = state.config;
  if (device === undefined || ringSeq !== state.ringSeq) return [];
  const staleAt = until ?? instantAfter(now, device.timeoutMs);
  state.heard = cast === 'none' ? undefined : { cast, staleAt };
  if (cast !== 'waiting') return passOn(state, cast);
  return state.passedOn === undefined ? [] : passOn(state, 'none');
}

/**
 * Multicasts a vote if it has changed. The vote is compared with the last one sent rather than the last one counted,
 * because the previous multicast may still be in flight.
 */
function passOn(state: QuorumState, heard: QuorumDeviceVote): QuorumEffect[] {
  const { config, members, ringSeq, pendingUntil } = state;
  const cast = heard === 'none' && mustEachMemberHaveVote(state) ? 'no' : heard;
  // In every ring, members running version 0.1 wait for a vote from each node that has a device.
  const isAwaited = members.some(({ id, info }) => id === config.self && info.hasDevice);
  const isWaiting = isAwaited || pendingUntil !== undefined;
  const last = state.passedOn ?? (isWaiting ? undefined : 'none');
  if (last === cast) return [];
  state.passedOn = cast;
  return [{ kind: 'order', order: { kind: 'device', ringSeq, cast } }];
}

/**
 * A member cannot rely on another member's vote, because a stalled daemon stays in the ring, and does not report that
 * its vote has expired. With `master_wins`, the administrator has asked for one vote to be enough.
 */
function mustEachMemberHaveVote(state: QuorumState): boolean {
  const { config, members, expectedVotes } = state;
  return (
    members.length > 1 &&
    config.device?.masterWins === false &&
    doesDeviceDecide(state, expectedVotes)
  );
}

/**
 * Implements allow_downscale: when a node leaves cleanly, its votes are subtracted from the expected votes, down to
 * the configured minimum (T5.35). Corosync also drops the votes of crashed nodes at that point, but Holdfast continues
 * to expect them.
 */
function onLeaving(state: QuorumState, id: QuorumMember['id']): QuorumEffect[] {
  const { downscale } = state.config;
  state.leavers.add(id);
  if (downscale === undefined || !state.isQuorate || state.pendingUntil !== undefined) return [];
  const left = memberVotes(state.members.filter((member) => !state.leavers.has(member.id)));
  const own = state.members.find((member) => member.id === id)?.info.votes;
  assert(own !== undefined, 'a node that announces that it is leaving is a member');
  const expectedVotes = Math.max(downscale.floor, left, state.expectedVotes - own);
  if (expectedVotes >= state.expectedVotes) return [];
  const text = `expected votes changed from ${state.expectedVotes} to ${expectedVotes}: ${memberName(state, id)} is leaving (allow_downscale)`;
  state.expectedVotes = expectedVotes;
  return [note('notice', 'expected-votes', text), { kind: 'quorum', view: quorumView(state) }];
}

function strangerWords(state: QuorumState): string {
  return quorumView(state)
    .strangers.map(({ id, sections }) => `${memberName(state, id)} (${sections.join(', ')})`)
    .join(', ');
}

/** Logs the members whose configuration differs. The message is not repeated while they remain members. */
function tellStrangers(state: QuorumState, before: string): QuorumEffect[] {
  const words = strangerWords(state);
  if (words === '' || words === before) return [];
  const text = `corosync.conf differs on ${words}; make it identical on all nodes, then run crm corosync reload`;
  return [note('warning', 'configuration-differs', text)];
}

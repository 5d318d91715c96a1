/**
 * Borrows the addresses of a hot standby while their owner is silent and does not serve, and announces this node's own
 * addresses after another node may have had them (`docs/internals/decisions/0047-borrowed-addresses.md`).
 */
import type { Instant } from '@holdfast/base';
import { discardEvidence, onCheckResult, PAUSE_MS, trackLender, watchLender } from './evidence.ts';
import { onBorrowed, onLoanQueried, onReturned, tendLoan } from './loan.ts';
import type {
  BorrowingEffect,
  BorrowingFacts,
  BorrowingInput,
  LoanResult,
  StandbyFacts,
} from './protocol.ts';
import {
  beginAction,
  type BorrowingState,
  hasUnreachablePeer,
  isDue,
  newStandby,
  type Standby,
  type Turn,
} from './state.ts';

/** The owner announces before a borrower has removed the addresses, and again afterward. */
const ANNOUNCE_AFTER_MS = [0, 500, 1500];
/**
 * A borrower that hears the owner returns the addresses, even if the owner does not hear it. The owner competes with
 * another host only for this long, because two owners in a lasting split would keep taking the clients from each other.
 */
const UNREACHABLE = { queryMs: 2000, forMs: 30_000 };
/** A loan has ended or has been reported this long after a silence. */
const SETTLE_MS = 2000;

export function stepBorrowing(
  state: BorrowingState,
  input: BorrowingInput,
  now: Instant,
): BorrowingEffect[] {
  const turn: Turn = { state, now, effects: [] };
  take(turn, input);
  state.dueAt = Infinity;
  for (const [id, standby] of state.standbys) {
    review(turn, standby);
    const isIdle = (standby.loan ?? standby.action) === undefined;
    if (isIdle && standby.facts.addresses.length === 0) state.standbys.delete(id);
  }
  return turn.effects;
}

function take(turn: Turn, input: BorrowingInput): void {
  const { state, now } = turn;
  switch (input.kind) {
    case 'facts':
      onFacts(turn, input.facts);
      return;
    case 'silent':
      state.silent.add(input.peer);
      state.silentAt = now;
      return;
    case 'heard':
      state.silent.delete(input.peer);
      state.heardAt = now;
      for (const standby of state.standbys.values()) planAnnouncements(turn, standby);
      return;
    case 'loan-result':
      for (const standby of state.standbys.values()) {
        if (standby.check?.id === input.id) onCheckResult(turn, standby, input.result);
        if (standby.action?.id === input.id) onActionResult(turn, standby, input.result);
      }
      return;
    case 'tick':
      return;
  }
}

function onFacts(turn: Turn, facts: BorrowingFacts): void {
  const { state } = turn;
  const isNewView = membershipOf(facts) !== membershipOf(state.facts);
  state.facts = facts;
  for (const each of facts.services)
    if (!state.standbys.has(each.id)) state.standbys.set(each.id, newStandby(each));
  for (const [id, standby] of state.standbys) {
    const before = standby.facts;
    standby.facts = facts.services.find((each) => each.id === id) ?? asRemoved(before);
    if (isNewView || otherHolders(state, before) !== otherHolders(state, standby.facts))
      planAnnouncements(turn, standby);
  }
}

function membershipOf({ view, peers }: BorrowingFacts): string {
  return [view, ...peers.values()].join();
}

function asRemoved(facts: StandbyFacts): StandbyFacts {
  return { ...facts, addresses: [], check: undefined, owners: [], eligible: [], borrowers: [] };
}

/** Without fencing, both sides of a split start the addresses, and one stops them after the merge. */
function otherHolders({ self }: BorrowingState, { owners, borrowers }: StandbyFacts): string {
  return [...owners.filter((node) => node !== self), ...borrowers].join();
}

function planAnnouncements({ now }: Turn, standby: Standby): void {
  standby.announceAt = ANNOUNCE_AFTER_MS.map((waitMs) => now + waitMs);
}

function onActionResult(turn: Turn, standby: Standby, result: LoanResult): void {
  const { action, loan } = standby;
  standby.action = undefined;
  if (loan !== undefined) {
    const handle = { query: onLoanQueried, borrow: onBorrowed, return: onReturned };
    if (action !== undefined && action.kind !== 'announce')
      handle[action.kind](turn, standby, loan, result);
  } else if (action?.kind === 'query' && mayBeOwner(turn.state, standby))
    onOwnerQueried(turn, standby, result);
  else if (action?.kind === 'query' && !action.isOutdated) {
    standby.actionDueAt = turn.now + PAUSE_MS;
    if (result.kind === 'unanswered') standby.evidence = 'unanswered';
  }
}

function review(turn: Turn, standby: Standby): void {
  trackLender(turn, standby);
  if (standby.loan !== undefined) tendLoan(turn, standby, standby.loan);
  else if (mayBeOwner(turn.state, standby)) announceAsOwner(turn, standby);
  else watchLender(turn, standby);
}

/** The agent announces only an address that the node has. */
function mayBeOwner({ self }: BorrowingState, { facts, lender }: Standby): boolean {
  return facts.owners.includes(self) || (facts.isUnprobed && lender === undefined);
}

function announceAsOwner(turn: Turn, standby: Standby): void {
  const { state, now } = turn;
  discardEvidence(standby);
  if (standby.action !== undefined) return;
  // Two owners would take the clients from each other. The one that remains announces when the other has stopped.
  const isPlanned =
    standby.facts.owners.length <= 1 && isDue(turn, standby.announceAt[0] ?? Infinity);
  if (isPlanned || standby.isClaimDue) {
    standby.announceAt = standby.announceAt.filter((at) => at > now);
    standby.isClaimDue = false;
    beginAction(turn, standby, 'announce');
    return;
  }
  const isWatching = isSilenceRecent(turn) || standby.isShared;
  const dueAt = Math.max(state.silentAt + UNREACHABLE.queryMs, standby.actionDueAt);
  if (isWatching && hasUnreachablePeer(state) && isDue(turn, dueAt))
    beginAction(turn, standby, 'query');
}

function isSilenceRecent({ state, now }: Turn): boolean {
  return now < state.silentAt + UNREACHABLE.forMs;
}

/** If no other host has the addresses, the clients may still be sending to a borrower that has died. */
function onOwnerQueried(turn: Turn, standby: Standby, result: LoanResult): void {
  const { owners, isReady } = standby.facts;
  standby.actionDueAt = turn.now + UNREACHABLE.queryMs;
  standby.isShared = result.kind !== 'unanswered';
  standby.isClaimDue =
    !standby.isShared || (owners.length <= 1 && isReady && isSilenceRecent(turn));
}

/**
 * Returns the meta-attribute `loan` for an operation of the resource, or undefined if it is not the address of a hot
 * standby. While the address is `contested`, another node may have it, and the agent must not take that for a conflict.
 */
export function loanRisk(
  state: BorrowingState,
  resource: string,
  now: Instant,
): 'contested' | 'possible' | undefined {
  for (const { facts, loan, lender } of state.standbys.values()) {
    if (!facts.addresses.some((each) => each.resource === resource)) continue;
    const isLent = loan !== undefined || facts.borrowers.length > 0;
    const isLenderSilent = lender !== undefined && state.silent.has(lender);
    const isUnsettled = hasUnreachablePeer(state) || now < state.heardAt + SETTLE_MS;
    const isDoubled = facts.owners.length > 1;
    return isLent || isLenderSilent || isUnsettled || isDoubled ? 'contested' : 'possible';
  }
  return undefined;
}

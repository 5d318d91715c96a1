/** Keeps a loan announced, and ends it when the cluster has started the addresses or another node has them. */
import { note } from '@holdfast/base';
import { discardEvidence, PAUSE_MS } from './evidence.ts';
import type { LoanResult } from './protocol.ts';
import {
  addressNames,
  beginAction,
  isDue,
  type Loan,
  rivalOf,
  type Standby,
  type Turn,
} from './state.ts';

const ANNOUNCE_EVERY_MS = 1000;
/** The time in which a returning owner announces the addresses, so that no client is left with this node. */
const HANDBACK_MS = 300;
/** An owner that is a member gets the addresses back after this time, even if it does not respond for them. */
const CONTEST_MS_MAX = 5000;
const RETRY_MS = 1000;

const EVIDENCE = {
  unanswered: 'does not respond for the address',
  'check-failed': 'fails the service check',
};

export function tendLoan(turn: Turn, standby: Standby, loan: Loan): void {
  if (loan.phase !== 'returning') {
    trackContest(turn, standby, loan);
    const reason = whyLoanIsVoid(turn, standby, loan) ?? whyLoanIsLost(turn, standby, loan);
    if (reason !== undefined) endLoan(turn, standby, loan, reason);
  }
  if (standby.action !== undefined) return;
  if (loan.phase === 'held' && loan.isAnnouncementDue) beginAction(turn, standby, 'borrow');
  else if (isDue(turn, standby.actionDueAt))
    beginAction(turn, standby, loan.phase === 'returning' ? 'return' : 'query');
}

function trackContest({ state, now }: Turn, standby: Standby, loan: Loan): void {
  if (rivalOf(state, standby) === undefined) loan.contestedSince = undefined;
  else if (loan.contestedSince === undefined) {
    Object.assign(loan, { contestedSince: now, isAnswered: false, isAnnouncementDue: false });
    standby.actionDueAt = now;
  }
}

function whyLoanIsVoid(
  { state }: Turn,
  { facts, lender }: Standby,
  loan: Loan,
): string | undefined {
  if (JSON.stringify(facts.addresses) !== JSON.stringify(loan.addresses))
    return 'the configuration has changed';
  if (facts.isStartedHere) return 'the cluster has started the address here';
  if (!facts.eligible.includes(state.self)) return 'this node may no longer borrow';
  return lender === undefined ? 'the cluster has not started the address on any node' : undefined;
}

/** Being heard is not enough, because a node that has rebooted no longer has the addresses. */
function whyLoanIsLost(turn: Turn, standby: Standby, loan: Loan): string | undefined {
  const { state } = turn;
  const rival = rivalOf(state, standby);
  if (rival === undefined || loan.contestedSince === undefined) return undefined;
  if (loan.isAnswered && isDue(turn, loan.contestedSince + HANDBACK_MS))
    return `${rival} is reachable, and another host responds for the address`;
  const isOwner = standby.facts.owners.includes(rival) && state.facts.peers.get(rival) === 'member';
  return isOwner && isDue(turn, loan.contestedSince + CONTEST_MS_MAX)
    ? `${rival} is a member and has the address`
    : undefined;
}

function endLoan({ now, effects }: Turn, standby: Standby, loan: Loan, reason: string): void {
  const text = `the loan of ${addressNames(loan.addresses)} ends, because ${reason}`;
  if (loan.phase === 'held')
    effects.push(note('notice', 'loan-ended', text, fieldsOf(standby, loan)));
  loan.phase = 'returning';
  standby.actionDueAt = now;
}

function fieldsOf(
  { facts }: Standby,
  { lender }: Loan,
): { resource: string; node: Loan['lender'] } {
  return { resource: facts.id, node: lender };
}

/**
 * Each announcement follows a query. A node that was itself cut off would otherwise take the clients from a working owner
 * as soon as its network returns.
 */
export function onLoanQueried(
  { now }: Turn,
  standby: Standby,
  loan: Loan,
  result: LoanResult,
): void {
  if (loan.phase === 'returning') return;
  const isContested = loan.contestedSince !== undefined;
  loan.isAnswered = result.kind !== 'unanswered';
  const isNeeded = !loan.isAnswered || (loan.evidence === 'check-failed' && !isContested);
  loan.isAnnouncementDue = isNeeded && now >= loan.nextAnnouncementAt;
  if (loan.isAnnouncementDue) loan.nextAnnouncementAt = now + ANNOUNCE_EVERY_MS;
  standby.actionDueAt = now + (isContested ? PAUSE_MS / 2 : ANNOUNCE_EVERY_MS);
}

export function onBorrowed(turn: Turn, standby: Standby, loan: Loan, result: LoanResult): void {
  loan.isAnnouncementDue = false;
  if (result.kind === 'failed')
    logFailure(turn, standby, `cannot borrow ${addressNames(loan.addresses)}: ${result.reason}`);
  if (loan.phase !== 'adding') return;
  // The addresses are borrowed together or not at all.
  loan.phase = result.kind === 'failed' ? 'returning' : 'held';
  standby.actionDueAt = turn.now;
  if (loan.phase === 'returning') return;
  standby.failure = undefined;
  const text = `borrowed ${addressNames(loan.addresses)} from ${loan.lender}, which is silent and ${EVIDENCE[loan.evidence]}`;
  turn.effects.push(note('warning', 'address-borrowed', text, fieldsOf(standby, loan)));
}

export function onReturned(turn: Turn, standby: Standby, loan: Loan, result: LoanResult): void {
  if (result.kind === 'failed')
    logFailure(
      turn,
      standby,
      `cannot end the loan of ${addressNames(loan.addresses)}: ${result.reason}`,
    );
  else standby.loan = undefined;
  discardEvidence(standby);
  const hasFailed = result.kind === 'failed' || standby.failure !== undefined;
  standby.actionDueAt = turn.now + (hasFailed ? RETRY_MS : 0);
  standby.checkDueAt = standby.actionDueAt;
}

function logFailure({ effects }: Turn, standby: Standby, text: string): void {
  if (text !== standby.failure)
    effects.push(note('error', 'loan-failed', text, { resource: standby.facts.id }));
  standby.failure = text;
}

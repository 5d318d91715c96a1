/** Watches the owner of the addresses, and begins a loan on evidence that a silent owner does not serve. */
import type { NodeName } from '@holdfast/base';
import type { LoanResult } from './protocol.ts';
import { beginAction, isDue, isHeard, rivalOf, type Standby, type Turn } from './state.ts';

/** The pause between two queries, or two checks, of a silent owner. */
export const PAUSE_MS = 200;
/** A check that ends this much after its timeout shows only that this node was stalled. */
const LATE_MS = 250;
const TRIAL_MS = { passed: 60_000, failed: 10_000 };
/** The cluster has this long to start the addresses after their owner is gone. After that, it does not intend to. */
const VACANCY_MS = 60_000;

/** Remembers a lost owner beyond its fencing, which erases it from the cluster's state. */
export function trackLender(turn: Turn, standby: Standby): void {
  const { state, now } = turn;
  const other = standby.facts.owners.find((node) => node !== state.self);
  const isLost = standby.lender !== undefined && state.facts.peers.get(standby.lender) === 'lost';
  const isVacant = other === undefined && !isLost && !standby.facts.isUnmanaged;
  standby.vacantSince = isVacant ? (standby.vacantSince ?? now) : undefined;
  standby.lender = other ?? standby.lender;
  if (other === undefined && isLenderOutdated(turn, standby)) standby.lender = undefined;
}

function isLenderOutdated(
  turn: Turn,
  { facts, lender, loan, vacantSince = Infinity }: Standby,
): boolean {
  if (lender === undefined || facts.isStartedHere) return true;
  const hasStopped = loan === undefined && isHeard(turn.state, lender);
  return hasStopped || isDue(turn, vacantSince + VACANCY_MS);
}

export function discardEvidence(standby: Standby): void {
  standby.evidence = undefined;
  if (standby.action !== undefined) standby.action.isOutdated = true;
  if (standby.check !== undefined) standby.check.isOutdated = true;
}

export function watchLender(turn: Turn, standby: Standby): void {
  const { state } = turn;
  const { lender, facts } = standby;
  const mayBorrow = facts.eligible.includes(state.self) && rivalOf(state, standby) === undefined;
  if (lender !== undefined && state.silent.has(lender) && mayBorrow) {
    examineLender(turn, standby, lender);
    return;
  }
  discardEvidence(standby);
  if (lender !== undefined && isHeard(state, lender)) runTrial(turn, standby, lender);
}

function examineLender(turn: Turn, standby: Standby, lender: NodeName): void {
  const { evidence, facts, trial, action } = standby;
  if (evidence === undefined) {
    if (action === undefined && isDue(turn, standby.actionDueAt))
      beginAction(turn, standby, 'query');
    if (trial?.owner === lender && trial.hasPassed && isDue(turn, standby.checkDueAt))
      beginCheck(turn, standby, undefined);
  } else if (action === undefined) {
    standby.loan = {
      ...{ addresses: facts.addresses, lender, evidence, phase: 'adding' as const },
      ...{
        contestedSince: undefined,
        isAnswered: false,
        isAnnouncementDue: false,
        nextAnnouncementAt: 0,
      },
    };
    discardEvidence(standby);
    beginAction(turn, standby, 'borrow');
  }
}

/** A check of localhost need not work through the address, so its failure counts only if it has passed that way. */
function runTrial(turn: Turn, standby: Standby, owner: NodeName): void {
  const { trial } = standby;
  if (trial?.owner !== owner || isDue(turn, trial.dueAt)) beginCheck(turn, standby, owner);
}

function beginCheck(
  { state, now, effects }: Turn,
  standby: Standby,
  trialOf: NodeName | undefined,
): void {
  const { check: target, limitMs: timeoutMs } = standby.facts;
  if (target === undefined || standby.check !== undefined) return;
  state.tasks += 1;
  standby.check = {
    id: state.tasks,
    lateAt: now + timeoutMs + LATE_MS,
    trialOf,
    isOutdated: false,
  };
  effects.push({ kind: 'loan-task', id: state.tasks, task: { kind: 'check', target, timeoutMs } });
}

export function onCheckResult({ state, now }: Turn, standby: Standby, result: LoanResult): void {
  const { check } = standby;
  standby.check = undefined;
  if (check === undefined) return;
  const { trialOf: owner, isOutdated, lateAt } = check;
  if (owner === undefined) {
    standby.checkDueAt = now + PAUSE_MS;
    if (result.kind === 'failed' && !isOutdated && now <= lateAt)
      standby.evidence ??= 'check-failed';
  } else if (isHeard(state, owner)) {
    const hasPassed = result.kind === 'done';
    standby.trial = { owner, hasPassed, dueAt: now + TRIAL_MS[hasPassed ? 'passed' : 'failed'] };
  }
}

/** The state of the machine that borrows addresses, and the questions that its parts share. */
import type { Instant, LoanAction, NodeName } from '@holdfast/base';
import type { BorrowingEffect, BorrowingFacts, LoanAddress, StandbyFacts } from './protocol.ts';

/** Shows that the owner does not serve: no host responds for the addresses, or the check through them fails. */
export type Evidence = 'unanswered' | 'check-failed';

export type Loan = {
  readonly addresses: readonly LoanAddress[];
  readonly lender: NodeName;
  readonly evidence: Evidence;
  /** `adding` lasts until the addresses have been added for the first time. */
  phase: 'adding' | 'held' | 'returning';
  /** Since when this node has heard a node with a better claim. */
  contestedSince: number | undefined;
  /** Whether another host has responded to the last query. */
  isAnswered: boolean;
  isAnnouncementDue: boolean;
  nextAnnouncementAt: number;
};

export type Standby = {
  facts: StandbyFacts;
  /** The other node that has the addresses, or had them when it was lost. */
  lender: NodeName | undefined;
  /** Since when no other node has had the addresses, and neither a pending fencing nor maintenance has delayed their start. */
  vacantSince: number | undefined;
  evidence: Evidence | undefined;
  loan: Loan | undefined;
  /** The action in progress. The result of an outdated query is ignored. */
  action: { readonly id: number; readonly kind: LoanAction; isOutdated: boolean } | undefined;
  actionDueAt: number;
  /** The check in progress. A trial names the owner that it tests. */
  check:
    | {
        readonly id: number;
        readonly lateAt: number;
        readonly trialOf: NodeName | undefined;
        isOutdated: boolean;
      }
    | undefined;
  checkDueAt: number;
  /** The last check through the address while its owner was heard. */
  trial:
    | { readonly owner: NodeName; readonly hasPassed: boolean; readonly dueAt: number }
    | undefined;
  /** The times at which this node announces the addresses as their owner. */
  announceAt: readonly number[];
  /** Whether another host has responded to this node's last query as the owner. */
  isShared: boolean;
  /** Whether that query calls for an announcement. */
  isClaimDue: boolean;
  /** The last failure that was logged. */
  failure: string | undefined;
};

export type BorrowingState = {
  readonly self: NodeName;
  facts: BorrowingFacts;
  readonly standbys: Map<string, Standby>;
  readonly silent: Set<NodeName>;
  /** When the silence of any peer last began, and last ended. */
  silentAt: number;
  heardAt: number;
  tasks: number;
  dueAt: number;
};

export type Turn = {
  readonly state: BorrowingState;
  readonly now: Instant;
  readonly effects: BorrowingEffect[];
};

export function newBorrowing(self: NodeName): BorrowingState {
  const facts = { services: [], view: '', isQuorate: false, peers: new Map() };
  return {
    self,
    facts,
    standbys: new Map(),
    silent: new Set(),
    silentAt: -Infinity,
    heardAt: -Infinity,
    tasks: 0,
    dueAt: Infinity,
  };
}

export function newStandby(facts: StandbyFacts): Standby {
  return {
    ...{ facts, lender: undefined, vacantSince: undefined, evidence: undefined, loan: undefined },
    ...{ action: undefined, actionDueAt: 0, check: undefined, checkDueAt: 0, trial: undefined },
    ...{ announceAt: [], isShared: false, isClaimDue: false, failure: undefined },
  };
}

/** Returns true if the time has come, and otherwise requests a tick for it. */
export function isDue({ state, now }: Turn, at: number): boolean {
  if (at > now) state.dueAt = Math.min(state.dueAt, at);
  return at <= now;
}

export function beginAction({ state, effects }: Turn, standby: Standby, kind: LoanAction): void {
  const { addresses } = standby.loan ?? standby.facts;
  state.tasks += 1;
  standby.action = { id: state.tasks, kind, isOutdated: false };
  effects.push({ kind: 'loan-task', id: state.tasks, task: { kind, addresses } });
}

/** A node that was removed from the cluster is no longer watched, which is not a return. */
export function isHeard({ facts, silent }: BorrowingState, node: NodeName): boolean {
  return facts.peers.has(node) && !silent.has(node);
}

/** Returns true if a node that may be running is out of contact, and could therefore have borrowed an address. */
export function hasUnreachablePeer({ facts, silent }: BorrowingState): boolean {
  return [...facts.peers].some(
    ([node, standing]) => standing === 'lost' || (standing === 'member' && silent.has(node)),
  );
}

/**
 * Returns a node that is heard and has a better claim: an owner, an earlier eligible node or, if this node lacks quorum,
 * a node from another partition, which may know of a new owner.
 */
export function rivalOf(state: BorrowingState, { facts }: Standby): NodeName | undefined {
  const { peers, isQuorate } = state.facts;
  const earlier = facts.eligible.slice(0, Math.max(0, facts.eligible.indexOf(state.self)));
  const outside = isQuorate ? [] : [...peers.keys()].filter((node) => peers.get(node) !== 'member');
  return [...facts.owners, ...earlier, ...outside].find((node) => isHeard(state, node));
}

export function addressNames(addresses: readonly LoanAddress[]): string {
  return addresses.map(({ resource }) => resource).join(', ');
}

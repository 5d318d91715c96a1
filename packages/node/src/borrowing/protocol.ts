/** The inputs and effects of the state machine that borrows addresses. */
import type { LoanAction, NetworkCheckTarget, NodeName, Note } from '@holdfast/base';

export type LoanAddress = {
  readonly resource: string;
  /** The parameters of the agent on this node. */
  readonly parameters: Readonly<Record<string, string>>;
};

/** The agreed state of one hot standby. */
export type StandbyFacts = {
  /** The ID of the clone. */
  readonly id: string;
  readonly addresses: readonly LoanAddress[];
  /** The service check as a client runs it. */
  readonly check: NetworkCheckTarget | undefined;
  readonly limitMs: number;
  /** The nodes on which the cluster has started any of the addresses, including lost nodes. */
  readonly owners: readonly NodeName[];
  /** Whether the cluster has started all addresses on this node. */
  readonly isStartedHere: boolean;
  /** Whether the cluster does not know if this node has the addresses, as after a refresh. */
  readonly isUnprobed: boolean;
  /** False if this node's instance is known not to serve the clients. */
  readonly isReady: boolean;
  /** Whether maintenance prevents the cluster from starting the addresses on this node. */
  readonly isUnmanaged: boolean;
  /** The nodes that may borrow, in the order in which they do so. */
  readonly eligible: readonly NodeName[];
  /** The other members that report a loan. */
  readonly borrowers: readonly NodeName[];
};

export type BorrowingFacts = {
  readonly services: readonly StandbyFacts[];
  /** Changes with every view. */
  readonly view: string;
  readonly isQuorate: boolean;
  /** The other nodes. A `lost` node is absent, and not known to be `down`. */
  readonly peers: ReadonlyMap<NodeName, 'member' | 'lost' | 'down'>;
};

export type LoanResult =
  | { readonly kind: 'done' }
  /** No host has responded for any of the addresses. */
  | { readonly kind: 'unanswered' }
  | { readonly kind: 'failed'; readonly reason: string }
  /** The service check has neither passed nor failed. */
  | { readonly kind: 'unknown' };

export type BorrowingInput =
  | { readonly kind: 'facts'; readonly facts: BorrowingFacts }
  | { readonly kind: 'silent' | 'heard'; readonly peer: NodeName }
  | { readonly kind: 'loan-result'; readonly id: number; readonly result: LoanResult }
  | { readonly kind: 'tick' };

export type LoanTask =
  /** Runs the action for all addresses at once. */
  | { readonly kind: LoanAction; readonly addresses: readonly LoanAddress[] }
  | { readonly kind: 'check'; readonly target: NetworkCheckTarget; readonly timeoutMs: number };

export type BorrowingEffect =
  /** Exactly one `loan-result` must follow. */
  { readonly kind: 'loan-task'; readonly id: number; readonly task: LoanTask } | Note;

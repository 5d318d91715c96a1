/** The state of the waivers between this node and one incarnation of its peer. */
import type {
  DelayWaiver,
  FencingTurns,
  NeighborAnnouncement,
  NeighborTask,
  PairFacts,
  WaiverTerms,
} from './protocol.ts';

export const UNTESTED = 'the probes have not been tested yet';

export type OwnWaiver = {
  terms: WaiverTerms | undefined;
  waiver: DelayWaiver | undefined;
  /** Outlasts `terms` until the waiver has been returned. */
  turns: FencingTurns | undefined;
  obstacle: string | undefined;
  trial:
    | { readonly token: string; readonly until: number; addresses?: readonly string[] }
    | undefined;
  nextTrialAt: number;
  /** The addresses that have passed the last trial, or the reason why it failed. */
  baseline: readonly string[] | string;
  failedTrials: number;
};

export type HeldWaiver = DelayWaiver & {
  status: 'held' | 'used' | 'returned';
  /** Once set, the waiver ends no further delay. */
  objection: string | undefined;
  /** The unanswered probes of the current silence, and the end of the last one. */
  unanswered: number;
  probedAt: number | undefined;
};

export type Pairing = {
  readonly own: OwnWaiver;
  held: HeldWaiver | undefined;
  /** The last announcement of the peer, and that of this node as JSON. */
  received: NeighborAnnouncement;
  sent: string | undefined;
  /** Whether every address of the peer's trial has responded. */
  isTrialAnswered: boolean;
  /** The reason why this node could not send its last probe. */
  probeFailure: string | undefined;
  /** The time at which the peer left the membership. */
  lostAt: number | undefined;
  /** See `lateness.ts`. */
  isLate: boolean;
  checkedAt: number | undefined;
  thawedAt: number;
};

export type NeighborState = {
  /** Undefined if the driver cannot probe. */
  facts: PairFacts | undefined;
  /** Set from a new view or configuration until the next `pair` input. No waiver is given or returned meanwhile. */
  areFactsOutdated: boolean;
  task: NeighborTask | undefined;
  taskId: number;
  /** Whether the task has given its last result. */
  isTaskDone: boolean;
  tokens: number;
};

export function newNeighborState(): NeighborState {
  return {
    facts: undefined,
    areFactsOutdated: true,
    task: undefined,
    taskId: 0,
    isTaskDone: false,
    tokens: 0,
  };
}

export function newPairing(): Pairing {
  return {
    own: {
      terms: undefined,
      waiver: undefined,
      turns: undefined,
      obstacle: undefined,
      trial: undefined,
      nextTrialAt: 0,
      baseline: UNTESTED,
      failedTrials: 0,
    },
    held: undefined,
    received: {},
    sent: undefined,
    isTrialAnswered: false,
    probeFailure: undefined,
    lostAt: undefined,
    isLate: false,
    checkedAt: undefined,
    thawedAt: -Infinity,
  };
}

/** What the DC keeps while it decides and walks through a transition. */
import { instantAfter, type Instant, milliseconds, type NodeName } from '@holdfast/base';
import {
  type ActionId,
  advanceTransition,
  type GraphAction,
  type TransitionEffect,
  type TransitionEvent,
  type TransitionState,
} from '@holdfast/transition';
import type { DcDampenedAttribute } from '../attributes/attribute-state.ts';
import type { ClusterCommand, ViewId } from '../commands.ts';

export type DcActionInFlight = {
  readonly action: GraphAction;
  /** When its node has been silent for too long; undefined: its time is kept elsewhere. */
  readonly giveUpAt: Instant | undefined;
};

export type DcTransitionPhase =
  | { readonly kind: 'idle' }
  /** It waits for further events before it decides. */
  | { readonly kind: 'delayed'; readonly why: string; readonly until: Instant }
  | { readonly kind: 'scheduling'; readonly seq: number }
  | {
      readonly kind: 'walking';
      readonly transition: TransitionState;
      /** By transition key, or by fence id. */
      readonly inFlight: Map<string, DcActionInFlight>;
      /** Starts that wait, and until when: their resource has just failed there. */
      readonly postponed: Map<ActionId, Instant>;
      readonly number: number;
    };

type DcEndedAction = { readonly id: ActionId; readonly isGood: boolean };

/** The deciding half; only used while this node is the DC. */
export type TransitionRunner = {
  phase: DcTransitionPhase;
  /** Something changed since the last look at the cluster. */
  dirty: string | undefined;
  /** The scheduler has not been asked about the configuration in force (`scheduler-calls.ts`). */
  isConfigurationNew: boolean;
  /** When the scheduler was asked last, and until when it is left alone with changed configurations. */
  askedAt: Instant | undefined;
  restsUntil: Instant | undefined;
  /** How long that rest is, and whether a change has had to wait for its end. */
  restMs: number;
  isRestAwaited: boolean;
  /** Since then every result was out of date when it came, because the configuration had changed. */
  overtakenSince: Instant | undefined;
  /** Changes of the configuration wait for the scheduler, until then at most; and what is to be said of them. */
  heldChanges: { readonly until: Instant; readonly words: ClusterCommand[] } | undefined;
  lastSeq: number;
  lastTransition: number;
  recheckAt: Instant | undefined;
  retryAt: Instant | undefined;
  /** A fence of this node failed in this step. */
  retryPlanned: NodeName | undefined;
  /** What has failed in the transition that is under way: the next look at the cluster is for it. */
  failure: string | undefined;
  /** Actions whose end was seen in this step; the graph goes on from them. */
  completed: DcEndedAction[];
  /** Until then starts go before monitors: in a transition, and in those that take its place when it is aborted. */
  monitorsDueAt: Instant | undefined;
  /** Attributes whose delay is running, by name. */
  readonly dampened: Map<string, DcDampenedAttribute>;
  /** The view in which a term was asked for already. */
  termAsked: ViewId | undefined;
  /** The view, and the version of the configuration, for which members were last written into it. */
  introduced: string | undefined;
  /** When that was proposed. */
  introducedAt: Instant | undefined;
  /** When it last proposed to undo what nobody had confirmed. */
  undoAskedAt: Instant | undefined;
};

/** A service that runs is not left without a monitor for longer while many others start. */
const MONITORS_DEFERRED_MAX = milliseconds(60_000);

export function beginDcWalk(
  runner: TransitionRunner,
  transition: TransitionState,
  now: Instant,
): void {
  runner.lastTransition += 1;
  runner.monitorsDueAt ??= instantAfter(now, MONITORS_DEFERRED_MAX);
  const empty = { inFlight: new Map(), postponed: new Map() };
  runner.phase = { kind: 'walking', transition, number: runner.lastTransition, ...empty };
}

/** One step of the walk; it hears in time that monitors have waited for long enough. */
export function stepDcWalk(
  { monitorsDueAt }: TransitionRunner,
  transition: TransitionState,
  event: TransitionEvent,
  now: Instant,
): readonly TransitionEffect[] {
  const isDue = monitorsDueAt !== undefined && monitorsDueAt <= now;
  const begun =
    isDue && transition.areMonitorsDeferred
      ? advanceTransition(transition, { kind: 'monitors-due' })
      : [];
  return [...begun, ...advanceTransition(transition, event)];
}

export function newTransitionRunner(): TransitionRunner {
  return {
    phase: { kind: 'idle' },
    dirty: undefined,
    isConfigurationNew: false,
    askedAt: undefined,
    restsUntil: undefined,
    restMs: 0,
    isRestAwaited: false,
    overtakenSince: undefined,
    heldChanges: undefined,
    lastSeq: 0,
    lastTransition: 0,
    recheckAt: undefined,
    retryAt: undefined,
    retryPlanned: undefined,
    failure: undefined,
    completed: [],
    monitorsDueAt: undefined,
    dampened: new Map(),
    termAsked: undefined,
    introduced: undefined,
    introducedAt: undefined,
    undoAskedAt: undefined,
  };
}

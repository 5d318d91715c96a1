/** The DC's state while it runs the scheduler and executes a transition. */
import { instantAfter, type Instant, milliseconds, type NodeName } from '@holdfast/base';
import type { Configuration } from '@holdfast/cib';
import {
  type ActionId,
  advanceTransition,
  type GraphAction,
  type TransitionEffect,
  type TransitionEvent,
  type TransitionState,
} from '@holdfast/transition';
import type { DcDampenedAttribute } from '../attributes/attribute-state.ts';
import type { ClusterCommand } from '../commands.ts';
import type { SchedulingState } from './scheduling-state.ts';

export type DcActionInFlight = {
  readonly action: GraphAction;
  readonly firedAt: Instant;
  /** The deadline for the node's result, or undefined if the timeout is tracked elsewhere. */
  readonly giveUpAt: Instant | undefined;
};

export type DcTransitionPhase =
  | { readonly kind: 'idle' }
  /** The DC is waiting for further events before it runs the scheduler. */
  | { readonly kind: 'delayed'; readonly why: string; readonly until: Instant }
  | { readonly kind: 'scheduling'; readonly seq: number }
  | DcWalk;

/** A transition that the DC is executing. */
export type DcWalk = {
  readonly kind: 'walking';
  readonly transition: TransitionState;
  /** The configuration from which the transition was calculated. */
  readonly configuration: Configuration;
  /** The actions in progress, keyed by transition key or fencing ID. */
  readonly inFlight: Map<string, DcActionInFlight>;
  /** The deadlines of starts that are postponed because their resource has just failed on that node. */
  readonly postponed: Map<ActionId, Instant>;
  readonly number: number;
};

export type DcEndedAction = {
  readonly walk: DcWalk;
  readonly action: GraphAction;
  readonly isGood: boolean;
};

/** The state that ends with the DC's role. It is replaced whole when the membership changes or another node is the DC. */
export type TransitionRunner = {
  phase: DcTransitionPhase;
  /** Aborted transitions whose remaining actions no longer block the scheduler (`draining.ts`). */
  draining: DcWalk[];
  /** Whether the scheduler has not yet seen the committed configuration (`scheduler-calls.ts`). */
  isConfigurationNew: boolean;
  /** The time since which configuration changes have made every scheduler result stale. */
  overtakenSince: Instant | undefined;
  /**
   * Set while configuration changes are held back for the scheduler, with the deadline and the commands to multicast
   * on release.
   */
  heldChanges: { readonly until: Instant; readonly words: ClusterCommand[] } | undefined;
  /** The number of consecutive calculations that have failed (`resignation.ts`). */
  failures: number;
  isResigning: boolean;
  recheckAt: Instant | undefined;
  retryAt: Instant | undefined;
  /** When to check whether `failure-retry` lifts a ban. */
  banCheckAt: Instant | undefined;
  /** The node whose fencing failed in this step. */
  retryPlanned: NodeName | undefined;
  /** The earliest time for the next attempt to fence each node. */
  readonly fencePauses: Map<NodeName, Instant>;
  /**
   * A reason to run the scheduler again that does not abort the current transition: one of its actions has failed, or
   * an action of a draining transition has succeeded.
   */
  rerunReason: string | undefined;
  /** The actions that finished in this step. The transition continues with the actions that depend on them. */
  completed: DcEndedAction[];
  /**
   * Until this time, starts take priority over monitors, both in a transition and in those that replace it if it is
   * aborted.
   */
  monitorsDueAt: Instant | undefined;
  /** The nodes whose unfencing the DC has multicast but not yet applied. The scheduler would unfence them again. */
  readonly unrecordedUnfencings: Set<NodeName>;
  /** The attributes whose dampening delay is running, keyed by name. */
  readonly dampened: Map<string, DcDampenedAttribute>;
};

export type DcState = {
  readonly transitionRunner: TransitionRunner;
  readonly scheduling: SchedulingState;
};

/** The longest time that a running service may go unmonitored while many others are starting. */
const MONITORS_DEFERRED_MAX = milliseconds(60_000);

export function beginDcWalk(
  { transitionRunner: runner, scheduling }: DcState,
  plan: Pick<DcWalk, 'transition' | 'configuration'>,
  now: Instant,
): DcWalk {
  scheduling.lastTransition += 1;
  runner.monitorsDueAt ??= instantAfter(now, MONITORS_DEFERRED_MAX);
  const empty = { inFlight: new Map(), postponed: new Map() };
  runner.phase = { kind: 'walking', number: scheduling.lastTransition, ...plan, ...empty };
  return runner.phase;
}

/** Advances the transition by one event, first releasing the deferred monitors if they are due. */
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
    draining: [],
    isConfigurationNew: false,
    overtakenSince: undefined,
    heldChanges: undefined,
    failures: 0,
    isResigning: false,
    recheckAt: undefined,
    retryAt: undefined,
    banCheckAt: undefined,
    retryPlanned: undefined,
    fencePauses: new Map(),
    rerunReason: undefined,
    completed: [],
    monitorsDueAt: undefined,
    unrecordedUnfencings: new Set(),
    dampened: new Map(),
  };
}

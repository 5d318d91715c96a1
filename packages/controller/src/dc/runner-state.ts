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
import { newStopCauses, type StopCauses } from '../fence-limits/stop-state.ts';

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
  /** The nodes that have been absent since the transition began. Its notifications would be out of date for them. */
  readonly departed: Set<NodeName>;
  readonly number: number;
};

/** A transition that a membership change has interrupted, with the keys of the requests that were not delivered. */
export type InterruptedWalk = { readonly walk: DcWalk; readonly undelivered: readonly string[] };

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
  /** Whether `draining` includes the operations that began before this node became the DC (`take-over.ts`). */
  hasTakenOver: boolean;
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
  /** When a DC that is shutting down stops waiting for its post-notifications. */
  shutdownDueAt: Instant | undefined;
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
  stopCauses: StopCauses;
};

/** The longest time that a running service may go unmonitored while many others are starting. */
const MONITORS_DEFERRED_MAX = milliseconds(60_000);

export function newDcWalk(
  numbers: { lastTransition: number },
  plan: Pick<DcWalk, 'transition' | 'configuration'>,
): DcWalk {
  numbers.lastTransition += 1;
  return {
    kind: 'walking',
    number: numbers.lastTransition,
    ...plan,
    inFlight: new Map(),
    postponed: new Map(),
    departed: new Set(),
  };
}

export function beginDcWalk(runner: TransitionRunner, walk: DcWalk, now: Instant): void {
  runner.monitorsDueAt ??= instantAfter(now, MONITORS_DEFERRED_MAX);
  runner.phase = walk;
}

/** Advances the transition by one event, first releasing the deferred monitors if they are due. */
export function stepDcWalk(
  { monitorsDueAt }: TransitionRunner,
  transition: TransitionState,
  event: TransitionEvent,
  now: Instant,
): readonly TransitionEffect[] {
  const isDue = event.kind !== 'abort' && monitorsDueAt !== undefined && monitorsDueAt <= now;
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
    hasTakenOver: false,
    isConfigurationNew: false,
    overtakenSince: undefined,
    heldChanges: undefined,
    failures: 0,
    isResigning: false,
    recheckAt: undefined,
    retryAt: undefined,
    shutdownDueAt: undefined,
    banCheckAt: undefined,
    retryPlanned: undefined,
    fencePauses: new Map(),
    rerunReason: undefined,
    completed: [],
    monitorsDueAt: undefined,
    unrecordedUnfencings: new Set(),
    dampened: new Map(),
    stopCauses: newStopCauses(),
  };
}

/** The input and the result of a failover forecast. Both are plain data, so that they can cross threads. */
import type { EpochMs } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import type { ServiceCheckFacts } from '@holdfast/findings/producers';
import type {
  ClusterStatus,
  DiskTroubleRecord,
  Finding,
  NodeReadiness,
  PowerEvidenceRecord,
  PreflightRecord,
  ReadinessCause,
  UnprovenStep,
  ResourceWarningRecord,
} from '@holdfast/ipc';
import type { NodeLossFacts, UntestedFencePath } from '@holdfast/node';

/** An agent or a secret parameter that a member has reported as missing, regardless of what its probes found. */
export type MissingFile = { readonly node: string } & (
  | { readonly kind: 'agent'; readonly agent: string }
  | { readonly kind: 'secret'; readonly resource: string; readonly parameter: string }
);

/** A fence device that does not respond properly when `executor` queries it for the power state of `target`. */
export type FailingQuery = {
  readonly executor: string;
  readonly target: string;
  readonly device: string;
  readonly failure: string;
};

/** The evidence that would shorten the fencing of a member. */
export type FencingShortcuts = {
  readonly node: string;
  readonly power: PowerEvidenceRecord['state'] | undefined;
  readonly isDelayWaived: boolean;
};

export type ReadinessInput = {
  readonly cib: Cib;
  readonly now: EpochMs;
  readonly facts: NodeLossFacts;
  readonly warnings: readonly ResourceWarningRecord[];
  readonly disks: readonly DiskTroubleRecord[];
  readonly missingFiles: readonly MissingFile[];
  readonly failingQueries: readonly FailingQuery[];
  /** The members whose watchdog has passed a drill with its current settings. */
  readonly provenWatchdogs?: readonly string[];
  /** The reasons why a rehearsal would leave out a member's watchdog. */
  readonly watchdogObstacles?: readonly {
    readonly node: string;
    readonly text: string | undefined;
  }[];
  readonly untestedPaths?: readonly UntestedFencePath[];
  readonly checks?: ServiceCheckFacts;
  readonly shortcuts?: readonly FencingShortcuts[];
  readonly preflights?: readonly PreflightRecord[];
  /** The reasons why a member would not rejoin the cluster after a reboot. */
  readonly rebootProblems?: readonly Obstacle[];
  /** The reasons why the cluster is not managing resources as usual. */
  readonly suspensions?: readonly Obstacle[];
  /** The daemon's own findings. Their impact determines whether they are causes. */
  readonly reported?: readonly Finding[];
  readonly lost?: ClusterStatus['lost'];
  /** The time from a node's failure to the new membership: the token and consensus timeouts. */
  readonly detectMs: number;
};

/** One reason why a recovery would fail. `sinceMs` and `by` are set only if the input records them. */
export type Obstacle = Pick<ReadinessCause, 'code' | 'subject' | 'text' | 'fix'> & {
  readonly sinceMs?: number | undefined;
  readonly by?: string | undefined;
};

export type ForecastCause = Obstacle & Pick<ReadinessCause, 'nodes'>;

export type FailoverForecast = {
  readonly state: 'ready' | 'not-ready' | 'not-applicable';
  readonly nodes: readonly NodeReadiness[];
  readonly causes: readonly ForecastCause[];
  readonly unproven?: readonly UnprovenStep[];
  /** The time at which a rule or an expiring failure may change the forecast. */
  readonly recheckAtMs: number | undefined;
};

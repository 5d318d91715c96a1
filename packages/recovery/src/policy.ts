/**
 * The recovery policy for a service whose check fails, be it a unit, a command, a Compose project or a guest. The manual
 * has the same rules as a table, in docs/operate/service-checks.md.
 */
import type { CheckRecovery } from '@holdfast/base';
import { allowedStartMs } from '@holdfast/status';

/** What a node has done about one service since the check last passed for `SETTLED_MS` on any node. */
export type RecoveryTally = {
  /** How often the check has failed the monitor. */
  readonly recoveries: number;
  /** How many of those recoveries had to wait for the backoff. */
  readonly backoffs: number;
  /** The longest time after which a start was given up. */
  readonly expiredMs: number;
};

export type RecoveryFacts = {
  /** `service-check-timeout`. */
  readonly timeoutMs: number;
  /** The start timeout, if one is configured. */
  readonly startTimeoutMs: number | undefined;
  /** Whether the check has not passed since the service was started. */
  readonly isStarting: boolean;
  /** Whether the application itself answers with an error. */
  readonly isDefinite: boolean;
  /** Whether the service runs on every node. */
  readonly isCloned: boolean;
  /** Whether another instance of the clone passes its check. */
  readonly isPassingElsewhere: boolean;
  /** Whether the check was added to a running service and has never passed, so that it may be wrong. */
  readonly isOnTrial: boolean;
  /** The `migration-threshold`, if the failure counts toward it instead of moving the service. */
  readonly threshold: number | undefined;
  /** Whether one more counted failure would leave the service stopped until an administrator comes. */
  readonly isLastChance: boolean;
  readonly own: RecoveryTally;
  /** The tallies of the other members. */
  readonly others: readonly RecoveryTally[];
};

export type RecoveryPlan = {
  /** How long the check must have been failing. */
  readonly afterMs: number;
  readonly recovery: CheckRecovery;
  /** This node's tally after the recovery. */
  readonly tally: RecoveryTally;
};

export const NO_RECOVERIES: RecoveryTally = { recoveries: 0, backoffs: 0, expiredMs: 0 };
/** One pass does not end a series of recoveries, because an overloaded service passes after each restart. */
export const SETTLED_MS = 10 * 60_000;

const FIRST_BACKOFF_MS = 5 * 60_000;
const LONGEST_BACKOFF_MS = 24 * 60 * 60_000;
/** A service that could not move alone is restarted in place first, and moves with its neighbors next. */
const PROMPT_ATTEMPTS = 2;
/** A higher threshold means that the service is not meant to move. */
const THRESHOLD_MAX = 10;
/** Once both nodes have failed, the cause is probably shared. Healthy services are then moved only this rarely. */
const DISTURBING_BACKOFF_MS = 30 * 60_000;

/** Returns what to do if the check keeps failing, or undefined if the failure is only reported. */
export function planRecovery(facts: RecoveryFacts): RecoveryPlan | undefined {
  const { own, others, threshold } = facts;
  if (facts.isOnTrial || (threshold !== undefined && facts.isLastChance)) return undefined;
  const all = [own, ...others];
  const backoffs = all.reduce((sum, each) => sum + each.backoffs, 0);
  const backoffMs = isPrompt(facts)
    ? 0
    : Math.min(FIRST_BACKOFF_MS * 2 ** backoffs, LONGEST_BACKOFF_MS);
  const expiredMs = Math.max(...all.map((each) => each.expiredMs));
  const startMs = isStillStarting(facts) ? allowedStartMs(facts.startTimeoutMs, expiredMs) : 0;
  const afterMs = Math.max(facts.timeoutMs, startMs, backoffMs);
  return {
    afterMs,
    recovery: recoveryOf(facts, backoffMs),
    tally: {
      recoveries: own.recoveries + 1,
      backoffs: own.backoffs + Math.sign(backoffMs),
      expiredMs: startMs > 0 ? afterMs : own.expiredMs,
    },
  };
}

/** The restarts that a threshold asks for only delay the move if the application answers with an error after each. */
function isStillStarting({ isStarting, isDefinite, threshold, own }: RecoveryFacts): boolean {
  return isStarting && !(isDefinite && threshold !== undefined && own.recoveries > 0);
}

function recoveryOf({ threshold, isCloned, own }: RecoveryFacts, backoffMs: number): CheckRecovery {
  if (threshold !== undefined) return 'count';
  if (isCloned) return 'move-address';
  const mayDisturb = backoffMs === 0 ? own.recoveries > 0 : backoffMs >= DISTURBING_BACKOFF_MS;
  return mayDisturb ? 'move' : 'move-alone';
}

/** Recoveries are prompt until the service has had the chance to reach its last untried node, or one where it works. */
function isPrompt({ own, others, threshold, isPassingElsewhere }: RecoveryFacts): boolean {
  const hasUntriedNode = others.length === 0 || others.some(({ recoveries }) => recoveries === 0);
  const counted = threshold !== undefined && threshold > 0 && threshold <= THRESHOLD_MAX;
  return (
    (hasUntriedNode || isPassingElsewhere) &&
    own.recoveries < (counted ? threshold : PROMPT_ATTEMPTS)
  );
}

/**
 * An exercise uses one feature of a healthy cluster, with random nodes, settings and timing. Under arbitrary faults,
 * almost any delay or omission can be correct. An exercise knows every fault, so it can expect a result by a deadline.
 */
import { between } from '@holdfast/world';
import type { Scenario } from '../scenario/scenario.ts';
import type { Stage } from '../steps/step-kind.ts';
import { alerts, commitConfirmed, locations, secrets } from './administration.ts';
import { Bench, type Exercise, ExerciseFailure } from './bench.ts';
import { concurrentChanges, largeConfiguration, partialRollback } from './changes.ts';
import { clusterShutdown } from './cluster-shutdown.ts';
import { dependencies } from './dependencies.ts';
import {
  failureRetry,
  monitorFailures,
  retryBackoff,
  selectiveCleanup,
  shortRuns,
  toleratedFailures,
} from './failures.ts';
import {
  drills,
  fenceDelays,
  fenceRetries,
  selfReset,
  ticketFencing,
  unfencing,
} from './fencing.ts';
import { FENCER_EXERCISES } from './fencer/exercises.ts';
import { fenceSettings } from './fence-settings.ts';
import { blockedShutdown, nodeList, safeMode, shutdownEscalation, shutdownLock } from './nodes.ts';
import {
  interruptedOperation,
  pendingOperation,
  refusedOperation,
  reload,
  startDuringShutdown,
} from './operations.ts';
import { memberMessages, refusals, tickets } from './requests.ts';
import { safeBystander, safeMigration, safeReturn, safeShutdown } from './safe-members.ts';
import { serviceChecks } from './service-checks.ts';
import { checkSettings } from './check-settings.ts';
import { timerJobs } from './timer-jobs.ts';
import { unitExits } from './unit-exits.ts';
import {
  constantChanges,
  coreLimit,
  jobLimits,
  lostOperation,
  migrationLimit,
  notifications,
  resignation,
  transitionDelay,
  unitTimeouts,
} from './transitions.ts';
import { blackouts, survivorRestarts } from './blackouts.ts';

export const EXERCISES: Readonly<Record<string, Exercise>> = {
  ...{ dependencies, locations, notifications, resignation, unfencing, drills, secrets, alerts },
  'job-limits': jobLimits,
  'migration-limit': migrationLimit,
  'transition-delay': transitionDelay,
  'lost-operation': lostOperation,
  'unit-timeouts': unitTimeouts,
  'retry-backoff': retryBackoff,
  'failure-retry': failureRetry,
  'short-runs': shortRuns,
  'monitor-failures': monitorFailures,
  'shutdown-lock': shutdownLock,
  'shutdown-escalation': shutdownEscalation,
  'cluster-shutdown': clusterShutdown,
  'node-list': nodeList,
  'safe-mode': safeMode,
  'ticket-fencing': ticketFencing,
  'self-reset': selfReset,
  blackouts,
  'survivor-restarts': survivorRestarts,
  'fence-retries': fenceRetries,
  'fence-delays': fenceDelays,
  ...FENCER_EXERCISES,
  'fence-settings': fenceSettings,
  'constant-changes': constantChanges,
  'commit-confirmed': commitConfirmed,
  'concurrent-changes': concurrentChanges,
  'large-configuration': largeConfiguration,
  'partial-rollback': partialRollback,
  'interrupted-operation': interruptedOperation,
  'pending-operation': pendingOperation,
  'refused-operation': refusedOperation,
  reload,
  'start-during-shutdown': startDuringShutdown,
  'member-messages': memberMessages,
  refusals,
  tickets,
  'safe-bystander': safeBystander,
  'safe-migration': safeMigration,
  'safe-return': safeReturn,
  'safe-shutdown': safeShutdown,
  'tolerated-failures': toleratedFailures,
  'selective-cleanup': selectiveCleanup,
  'blocked-shutdown': blockedShutdown,
  'core-limit': coreLimit,
  'service-checks': serviceChecks,
  'check-settings': checkSettings,
  'unit-exits': unitExits,
  'timer-jobs': timerJobs,
};

/** The final repair restores neither corosync.conf nor the release. Scripted fence devices may be miswired on purpose. */
export const INTERRUPTIBLE: readonly string[] = Object.keys(EXERCISES).filter(
  (name) => name !== 'node-list' && !(name in FENCER_EXERCISES),
);

/** Runs the exercises in order. They add the nodes that may be fenced to `expendable`. Returns false after a violation. */
export function runExercises(
  stage: Stage,
  { exercises = [], interruption, lengthMs }: Scenario,
  expendable: Set<string>,
): boolean {
  try {
    for (const name of exercises) {
      stage.world.log('world', `the exercise ${name} begins`);
      const bench = new Bench(stage, name, expendable);
      EXERCISES[name]?.(bench);
      restore(bench);
    }
    if (interruption === undefined) return true;
    const { exercise: name, afterMs } = interruption;
    stage.world.log('world', `the exercise ${name} begins, and is interrupted after ${afterMs} ms`);
    const bench = new Bench(stage, name, expendable);
    bench.interrupt(EXERCISES[name] as Exercise, afterMs);
    exposeToFaults(bench, lengthMs);
    return true;
  } catch (cause) {
    if (cause instanceof ExerciseFailure) return false;
    throw cause;
  }
}

/** A held operation ends at some time during the faults. */
function exposeToFaults(bench: Bench, lengthMs: number): void {
  const { world, random, agents } = bench;
  world.queue.after(between(random, 0, lengthMs), () => {
    agents.release();
  });
  world.queue.after(lengthMs, () => {
    bench.end();
  });
}

function restore(bench: Bench): void {
  bench.agents.release();
  bench.world.repairAll();
  bench.startAll();
  bench.end();
  bench.request({ kind: 'cleanup', resource: undefined, node: undefined, isOnlyFailed: true });
  bench.settle();
  bench.restoreConfiguration();
  bench.expendable.clear();
}

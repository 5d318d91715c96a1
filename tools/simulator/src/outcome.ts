/** Runs one job of a batch. */
import { performance } from 'node:perf_hooks';
import type { BatchOptions, Job, Outcome } from './batch.ts';
import { drawScenario } from './draw/scenario.ts';
import { newOccurrences, watchOccurrences } from './report/occurrences.ts';
import { newRecording, Recorder, type Replay } from './report/recording.ts';
import { simulate } from './run/simulate.ts';
import type { Scenario } from './scenario/scenario.ts';
import { shrink } from './scenario/shrink.ts';

/** Number of trailing history lines that are kept for a failure. */
const STORY_LINES = 150;

export function outcomeOf(job: Job, options: BatchOptions = {}): Outcome {
  return completeOutcome(runJob(job, options), options);
}

function moveCount({ moves = [] }: Scenario): number {
  return moves.length;
}

/** Runs the job exactly once. */
export function runJob(job: Job, options: BatchOptions): Outcome {
  const began = performance.now();
  const scenario = 'steps' in job ? job : drawScenario(job);
  const occurrences = options.isCovering === true ? newOccurrences() : undefined;
  const { world, violation, played, shots, explained } = simulate(scenario, (observed) => {
    observed.soleChecker = options.soleChecker;
    if (occurrences !== undefined) watchOccurrences(observed, occurrences);
  });
  for (const { kind, when } of played.keys()) {
    occurrences?.steps.add(kind);
    if (when !== undefined) occurrences?.aimedMoments.add(when);
  }
  const lineCount = options.isStory === true ? undefined : STORY_LINES;
  return {
    ...{
      scenario,
      violation,
      shots,
      explained,
      faults: played.size + moveCount(scenario),
    },
    ...{ hash: world.history.hash(), virtualMs: world.now(), events: world.queue.count() },
    realMs: performance.now() - began,
    story: violation !== undefined || lineCount === undefined ? world.history.lines(lineCount) : [],
    ...(occurrences && { occurrences }),
  };
}

/** Adds the parts of an outcome that need further runs: the minimal scenario and the replay. */
export function completeOutcome(outcome: Outcome, options: BatchOptions): Outcome {
  const { scenario, violation } = outcome;
  if (violation !== undefined && options.isShrinking === true) {
    const minimal = shrink(scenario, violation.checker);
    return {
      ...outcome,
      shrunk: outcomeOf(minimal, { ...options, isShrinking: false, isCovering: false }),
    };
  }
  const isReplayed =
    options.replays === 'all' || (options.replays === 'failures' && violation !== undefined);
  return isReplayed ? { ...outcome, replay: replayOf(scenario) } : outcome;
}

function replayOf(scenario: Scenario): Replay {
  const recording = newRecording();
  const { startedAt, played } = simulate(scenario, (observed) => new Recorder(observed, recording));
  return { ...recording, startedAt, steps: [...played.values()] };
}

/** Runs one job of a batch. */
import { performance } from 'node:perf_hooks';
import type { BatchOptions, Job, Outcome } from './batch.ts';
import { drawScenario } from './draw/scenario.ts';
import { simulate } from './run/simulate.ts';
import { shrink } from './scenario/shrink.ts';

/** Number of trailing history lines that are kept for a failure. */
const STORY_LINES = 150;

export function outcomeOf(job: Job, options: BatchOptions = {}): Outcome {
  const began = performance.now();
  const scenario = 'steps' in job ? job : drawScenario(job);
  const { world, violation, played, shots, explained } = simulate(scenario);
  const lineCount = options.isStory === true ? undefined : STORY_LINES;
  const outcome = {
    ...{ scenario, violation, shots, explained, faults: played.size },
    ...{ hash: world.history.hash(), virtualMs: world.now(), events: world.queue.count() },
    realMs: performance.now() - began,
    story: violation !== undefined || lineCount === undefined ? world.history.lines(lineCount) : [],
  };
  if (violation === undefined || options.isShrinking !== true) return outcome;
  return {
    ...outcome,
    shrunk: outcomeOf(shrink(scenario, violation.checker), { ...options, isShrinking: false }),
  };
}

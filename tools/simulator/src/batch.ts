/** Runs seeds or scenarios on worker threads, optionally with a mutation applied to the product's code. */
import type { Violation } from '@holdfast/world';
import type { ExplanationCounts } from './checks/explanations.ts';
import { runThreads } from './command.ts';
import type { ScenarioChoice } from './draw/scenario.ts';
import type { BlockCounts } from './report/block-counter.ts';
import type { Occurrences } from './report/occurrences.ts';
import type { Replay } from './report/recording.ts';
import type { Scenario } from './scenario/scenario.ts';

/** A scenario, or the choice from which one is drawn. */
export type Job = Scenario | ScenarioChoice;

export type BatchOptions = {
  /** Whether every outcome contains the complete history. A failure always contains the end of its history. */
  readonly isStory?: boolean;
  readonly isKeepGoing?: boolean;
  /** Whether a failing scenario is replaced by a minimal one. */
  readonly isShrinking?: boolean;
  /** The outcomes that contain a replay. If a failure is shrunk, only the minimal scenario is replayed. */
  readonly replays?: 'all' | 'failures' | undefined;
  /** Whether every outcome contains `occurrences`, and some contain the `blocks` of the runs since the last such outcome. */
  readonly isCovering?: boolean;
  /** The name of the mutation to apply. */
  readonly mutation?: string | undefined;
  /** The only check that ends a run. Shrinking and replays use all checks. */
  readonly soleChecker?: string;
  /** A thread starts no further job after it has run for this long. */
  readonly budgetMs?: number | undefined;
};

export type Share = BatchOptions & { readonly jobs: readonly Job[] };

/** The result of one job, in a form that can be passed between threads. */
export type Outcome = {
  readonly scenario: Scenario;
  readonly violation: Violation | undefined;
  /** The hash of the history, which is the same for identical runs. */
  readonly hash: string;
  readonly virtualMs: number;
  readonly realMs: number;
  readonly events: number;
  readonly shots: number;
  /** The number of steps that took place, plus the number of moves. */
  readonly faults: number;
  readonly explained: ExplanationCounts;
  readonly story: readonly string[];
  /** The data for the HTML timeline. */
  readonly replay?: Replay;
  readonly occurrences?: Occurrences;
  readonly blocks?: BlockCounts;
  /** For a failure, the outcome of the minimal scenario. */
  readonly shrunk?: Outcome;
};

/** Runs all jobs. Each thread takes every nth job. Stops at the first failure unless `isKeepGoing` is set. */
export async function runBatch(
  jobs: readonly Job[],
  workers: number,
  options: BatchOptions,
  onOutcome: (outcome: Outcome) => void,
): Promise<void> {
  const count = Math.min(workers, jobs.length);
  const shares = Array.from({ length: count }, (_, share): Share => ({
    ...options,
    jobs: jobs.filter((__, index) => index % count === share),
  }));
  const mutated = options.mutation !== undefined && {
    execArgv: ['--import', new URL('./mutants/register.js', import.meta.url).href],
    env: { ...process.env, HOLDFAST_MUTATION: options.mutation },
  };
  let isStopped = false;
  const onMessage = (message: unknown, stopAll: () => void): void => {
    const outcome = message as Outcome;
    if (isStopped) return;
    onOutcome(outcome);
    isStopped = outcome.violation !== undefined && options.isKeepGoing !== true;
    if (isStopped) stopAll();
  };
  await runThreads(new URL('./batch-thread.js', import.meta.url), shares, onMessage, {
    ...mutated,
  });
}

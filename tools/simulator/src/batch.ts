/** Runs many seeds on several threads. Each thread takes every nth seed so that all threads progress evenly. */
import type { SimulationTimeSpent, SimulationChoice, SimulationVerdict } from '@holdfast/simulator';
import { runThreads } from './command.ts';

export type SimulationBatchRequest = {
  readonly seeds: readonly number[];
  readonly choice: Omit<SimulationChoice, 'seed'>;
  readonly isStory: boolean;
  readonly isKeepGoing: boolean;
};

/** A verdict in a form that can be passed between threads. */
export type SeedOutcome = Omit<SimulationVerdict, 'lines' | 'plan'> & {
  readonly nodeCount: number;
  readonly scenario: string;
  readonly story: readonly string[];
};

/** Number of trailing log lines shown for a failing seed. */
const STORY_LINES = 150;

export function seedOutcomeOf(verdict: SimulationVerdict, isStory: boolean): SeedOutcome {
  const { lines, plan, ...rest } = verdict;
  const isWorthTelling = isStory || verdict.violation !== undefined;
  return {
    ...rest,
    nodeCount: plan.nodes.length,
    scenario: plan.scenario,
    story: isWorthTelling ? lines(isStory ? undefined : STORY_LINES) : [],
  };
}

/** Runs all seeds. Stops at the first failure unless `isKeepGoing` is set. */
export async function runSimulationBatch(
  seeds: readonly number[],
  workers: number,
  order: Omit<SimulationBatchRequest, 'seeds'>,
  onOutcome: (outcome: SeedOutcome) => void,
): Promise<void> {
  const count = Math.min(workers, seeds.length);
  const shares = Array.from({ length: count }, (_, share): SimulationBatchRequest => {
    return { ...order, seeds: seeds.filter((__, index) => index % count === share) };
  });
  const script = new URL('./batch-thread.js', import.meta.url);
  await runThreads(script, shares, (message, stopAll) => {
    const outcome = message as SeedOutcome;
    onOutcome(outcome);
    if (outcome.violation !== undefined && !order.isKeepGoing) stopAll();
  });
}

export function addSimulationTimeSpent(
  total: SimulationTimeSpent,
  more: SimulationTimeSpent,
): void {
  total.ringMs += more.ringMs;
  total.nodeMs += more.nodeMs;
  total.scheduleMs += more.scheduleMs;
  total.schedules += more.schedules;
}

/** Entry point of `npm run sim`, which simulates clusters from seeds. Exits with code 1 if an invariant is violated. */
import { performance } from 'node:perf_hooks';
import type { ExplanationCounts, SimulationTimeSpent } from '@holdfast/simulator';
import { addSimulationTimeSpent, type SeedOutcome, runSimulationBatch } from './batch.ts';
import { runCommand, printLine, formatSeconds } from './command.ts';
import { type SimulatorOptions, readOptions, SIMULATOR_USAGE } from './options.ts';

const LINE_EVERY = 50;

type Tally = {
  seeds: number;
  virtualMs: number;
  events: number;
  datagrams: number;
  shots: number;
  faults: number;
  readonly explained: ExplanationCounts;
  readonly spent: SimulationTimeSpent;
  failure: SeedOutcome | undefined;
};

function add(tally: Tally, outcome: SeedOutcome): void {
  tally.seeds += 1;
  tally.virtualMs += outcome.virtualMs;
  tally.events += outcome.events;
  tally.datagrams += outcome.datagrams;
  tally.shots += outcome.shots;
  tally.faults += outcome.faults;
  for (const kind of ['fences', 'moves', 'blocks'] as const)
    tally.explained[kind] += outcome.explained[kind];
  addSimulationTimeSpent(tally.spent, outcome.spent);
  if (outcome.violation !== undefined && tally.failure === undefined) tally.failure = outcome;
}

function printOne({
  seed,
  nodeCount,
  scenario,
  virtualMs,
  events,
  shots,
  faults,
  hash,
  violation,
}: SeedOutcome): void {
  const verdict = violation === undefined ? 'held' : `VIOLATED ${violation.checker}`;
  printLine(
    `seed ${seed}: ${nodeCount} nodes, ${scenario}, ${faults} faults, ${shots} fencing operations, ${Math.round(virtualMs / 1000)} virtual s, ${events} events, history ${hash}: ${verdict}`,
  );
  if (violation !== undefined) printLine(`  ${violation.text}`);
}

function printFailure({ seed, violation, story }: SeedOutcome, options: SimulatorOptions): void {
  if (violation === undefined) return;
  for (const line of story) printLine(line);
  printLine('');
  printLine(`seed ${seed} violates ${violation.checker} at ${(violation.at / 1000).toFixed(3)} s:`);
  printLine(`  ${violation.text}`);
  const more = [
    options.nodeCount === undefined ? '' : ` --nodes ${options.nodeCount}`,
    options.ticks === undefined ? '' : ` --ticks ${options.ticks}`,
    options.plant === undefined ? '' : ` --plant ${options.plant}`,
    options.cuts === undefined ? '' : ` --cuts ${options.cuts}`,
  ].join('');
  printLine(`  full log: npm run sim -- --seed ${seed}${more} --story`);
}

function printTotals(tally: Tally, realMs: number): void {
  const { spent, explained } = tally;
  printLine(
    `${tally.seeds} seeds, ${Math.round(tally.virtualMs / 60_000)} virtual minutes, ${tally.faults} faults, ${tally.shots} fencing operations, ${tally.events} events in ${formatSeconds(realMs)}`,
  );
  printLine(
    `explanations checked: ${explained.fences} for fencing, ${explained.moves} for moves, ${explained.blocks} for blocked resources`,
  );
  printLine(
    `thread time: rings ${formatSeconds(spent.ringMs)}, nodes ${formatSeconds(spent.nodeMs)}, scheduler ${formatSeconds(spent.scheduleMs)} (${spent.schedules} decisions)`,
  );
}

function printJson(tally: Tally, realMs: number): void {
  const { failure } = tally;
  const result = {
    seeds: tally.seeds,
    held: failure === undefined,
    virtualMs: tally.virtualMs,
    realMs: Math.round(realMs),
    events: tally.events,
    shots: tally.shots,
    faults: tally.faults,
    explained: tally.explained,
    failure: failure?.violation === undefined ? null : { seed: failure.seed, ...failure.violation },
  };
  printLine(JSON.stringify(result));
}

async function simulateAll(options: SimulatorOptions): Promise<boolean> {
  const began = performance.now();
  const tally: Tally = {
    seeds: 0,
    virtualMs: 0,
    events: 0,
    datagrams: 0,
    shots: 0,
    faults: 0,
    explained: { fences: 0, moves: 0, blocks: 0 },
    spent: { ringMs: 0, nodeMs: 0, scheduleMs: 0, schedules: 0 },
    failure: undefined,
  };
  const seeds = Array.from({ length: options.count }, (_, index) => options.from + index);
  const { nodeCount, ticks, plant, cuts, isStory } = options;
  const { isKeepGoing } = options;
  const order = {
    choice: { nodeCount, ticks, plant, cuts },
    isStory: isStory && options.count === 1,
    isKeepGoing,
  };
  await runSimulationBatch(seeds, options.workers, order, (outcome) => {
    if (tally.failure !== undefined && !isKeepGoing) return;
    add(tally, outcome);
    if (options.count === 1 && isStory && outcome.violation === undefined)
      for (const line of outcome.story) printLine(line);
    if (options.count === 1 || (isKeepGoing && outcome.violation !== undefined)) printOne(outcome);
    else if (tally.seeds % LINE_EVERY === 0) {
      printLine(
        `${tally.seeds} of ${options.count} seeds passed, ${formatSeconds(performance.now() - began)}`,
      );
    }
  });
  const realMs = performance.now() - began;
  if (tally.failure !== undefined && !isKeepGoing) printFailure(tally.failure, options);
  printTotals(tally, realMs);
  if (options.isJson) printJson(tally, realMs);
  return tally.failure === undefined;
}

process.exitCode = await runCommand(
  readOptions(process.argv.slice(2)),
  SIMULATOR_USAGE,
  simulateAll,
);

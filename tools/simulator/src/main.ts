/** Entry point of `npm run sim`, which simulates clusters from seeds. Exits with code 1 if a check is violated. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { performance } from 'node:perf_hooks';
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import { type Job, type Outcome, runBatch } from './batch.ts';
import { formatSeconds, printLine, runCommand } from './command.ts';
import { readOptions, SIMULATOR_USAGE, type SimulatorOptions } from './options.ts';
import { formatScenario, parseScenario } from './scenario/file.ts';
import type { Scenario } from './scenario/scenario.ts';

const PROGRESS_EVERY_MS = 10_000;
/** The directory for the scenarios of failures, unless `--save` names a file. */
const FAILURES_DIRECTORY = 'sim-failures';

type Request = SimulatorOptions & { readonly jobs: readonly Job[] };

function readScenario(file: string): Result<Scenario, string> {
  try {
    const read = parseScenario(readFileSync(file, 'utf8'));
    return read.ok ? read : fail(`${file}: ${read.fault}`);
  } catch (cause) {
    return fail(`cannot read ${file}: ${errorMessage(cause)}`);
  }
}

function withJobs(read: Result<SimulatorOptions, string>): Result<Request, string> {
  if (!read.ok) return read;
  const { files, choice, from, count } = read.value;
  const jobs: Job[] =
    files.length > 0
      ? []
      : Array.from({ length: count }, (_, index) => ({ ...choice, seed: from + index }));
  for (const scenario of files.map(readScenario)) {
    if (!scenario.ok) return scenario;
    jobs.push(scenario.value);
  }
  return ok({ ...read.value, jobs });
}

function save(file: string, scenario: Scenario): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, formatScenario(scenario));
}

function printSummary({
  scenario: { seed, cluster },
  virtualMs,
  events,
  shots,
  faults,
  hash,
  violation,
}: Outcome): void {
  const verdict = violation === undefined ? 'held' : `VIOLATED ${violation.checker}`;
  const counts = `${faults} steps, ${shots} fencing operations, ${Math.round(virtualMs / 1000)} virtual s, ${events} events`;
  printLine(
    `seed ${seed}: ${cluster.nodes} nodes, ${cluster.fencing}, ${counts}, history ${hash}: ${verdict}`,
  );
}

function printFailure(outcome: Outcome, request: Request): void {
  const { scenario, violation, story } = outcome.shrunk ?? outcome;
  if (violation === undefined) return;
  const plant = request.mutation === undefined ? '' : ` --plant ${request.mutation}`;
  const file = request.save ?? `${FAILURES_DIRECTORY}/${scenario.level}-${scenario.seed}.json`;
  if (!request.isKeepGoing) printLine(`${story.join('\n')}\n`);
  printLine(
    `seed ${scenario.seed} violates ${violation.checker} at ${(violation.at / 1000).toFixed(3)} s:`,
  );
  printLine(`  ${violation.text}`);
  if (request.files.length > 0) return;
  save(file, scenario);
  if (outcome.shrunk !== undefined)
    printLine(
      `  shrunk from ${outcome.scenario.steps.length} steps to ${scenario.steps.length}: ${scenario.steps.map(({ kind }) => kind).join(', ')}`,
    );
  printLine(`  full log: npm run sim -- ${file}${plant} --story`);
}

function printTotals(outcomes: readonly Outcome[], realMs: number, isJson: boolean): void {
  const sum = (valueOf: (outcome: Outcome) => number): number =>
    outcomes.reduce((total, each) => total + valueOf(each), 0);
  const [virtualMs = 0, events, shots, faults] = (
    ['virtualMs', 'events', 'shots', 'faults'] as const
  ).map((key) => sum((each) => each[key]));
  const [fences, moves, blocks] = (['fences', 'moves', 'blocks'] as const).map((key) =>
    sum((each) => each.explained[key]),
  );
  const seeds = outcomes.length;
  printLine(
    `${seeds} seeds, ${Math.round(virtualMs / 60_000)} virtual minutes, ${faults} steps, ${shots} fencing operations, ${events} events in ${formatSeconds(realMs)}`,
  );
  printLine(
    `explanations checked: ${fences} for fencing, ${moves} for moves, ${blocks} for blocked resources`,
  );
  if (!isJson) return;
  const failed = outcomes.find(({ violation }) => violation !== undefined);
  const failure = failed === undefined ? null : { seed: failed.scenario.seed, ...failed.violation };
  const totals = {
    virtualMs,
    realMs: Math.round(realMs),
    events,
    shots,
    faults,
    explained: { fences, moves, blocks },
  };
  printLine(JSON.stringify({ seeds, held: failed === undefined, ...totals, failure }));
}

async function simulateAll(request: Request): Promise<boolean> {
  const { jobs } = request;
  const began = performance.now();
  const isSingle = jobs.length === 1;
  const outcomes: Outcome[] = [];
  let reportedAt = began;
  const { isKeepGoing, isShrinking, mutation } = request;
  await runBatch(
    jobs,
    request.workers,
    { isKeepGoing, isShrinking, mutation, isStory: isSingle && request.isStory },
    (outcome) => {
      outcomes.push({ ...outcome, story: [] });
      if (outcome.violation !== undefined) printFailure(outcome, request);
      else if (isSingle) {
        for (const line of outcome.story) printLine(line);
        if (request.save !== undefined) save(request.save, outcome.scenario);
      }
      if (isSingle) printSummary(outcome);
      if (performance.now() - reportedAt < PROGRESS_EVERY_MS) return;
      reportedAt = performance.now();
      printLine(
        `${outcomes.length} of ${jobs.length} seeds done, ${formatSeconds(reportedAt - began)}`,
      );
    },
  );
  printTotals(outcomes, performance.now() - began, request.isJson);
  return outcomes.every(({ violation }) => violation === undefined);
}

process.exitCode = await runCommand(
  withJobs(readOptions(process.argv.slice(2))),
  SIMULATOR_USAGE,
  simulateAll,
);

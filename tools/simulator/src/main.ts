/** Entry point of `npm run sim`, which simulates clusters from seeds. Exits with code 1 if a check is violated. */
import { readFileSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import { decodeTextFile } from '@holdfast/base/encoding';
import { type BatchOptions, type Job, type Outcome, runBatch } from './batch.ts';
import { formatSeconds, printLine, runCommand } from './command.ts';
import { readOptions, SIMULATOR_USAGE, type SimulatorOptions } from './options.ts';
import type { Coverage } from './report/coverage.ts';
import { pageBeside, writeOutput } from './report/output-files.ts';
import { formatReplayPage } from './report/page.ts';
import { addToTotals, formatTotals, newTotals, type Totals } from './report/totals.ts';
import { formatScenario, parseScenario } from './scenario/file.ts';
import type { Scenario } from './scenario/scenario.ts';

const PROGRESS_EVERY_MS = 10_000;
/** The directory for the scenarios and timelines of failures, unless `--save` names a file. */
const OUTPUT_DIRECTORY = 'sim-failures';
const BRANCHES_FILE = `${OUTPUT_DIRECTORY}/unreached-branches.txt`;
const EXIT_CANNOT_CREATE = 73;

const unwrittenFiles: string[] = [];

type Request = SimulatorOptions & { readonly jobs: readonly Job[] };

function readScenario(file: string): Result<Scenario, string> {
  try {
    const text = decodeTextFile(readFileSync(file));
    const read = text.ok ? parseScenario(text.value) : text;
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

/** Writes a file and prints its path. */
function write(description: string, file: string, text: string): void {
  if (writeOutput(file, text)) printLine(`${description}: ${file}`);
  else unwrittenFiles.push(file);
}

/** Writes the scenario and the timeline of a run to the files that are given. */
function saveRun(outcome: Outcome, { save, html, mutation }: Request): void {
  if (save !== undefined) write('  scenario', save, formatScenario(outcome.scenario));
  if (html !== undefined && outcome.replay !== undefined)
    write('  timeline', html, formatReplayPage(outcome, outcome.replay, mutation));
}

/** `--save` and `--html` apply only to the first failure, so that a later one does not overwrite it. */
function failureFiles(
  scenario: Scenario,
  request: Request,
  isFirst: boolean,
): Pick<Request, 'save' | 'html'> {
  const defaultFile =
    request.files.length > 0
      ? undefined
      : `${OUTPUT_DIRECTORY}/${scenario.level}-${scenario.seed}.json`;
  const save = (isFirst ? request.save : undefined) ?? defaultFile;
  const html =
    (isFirst ? request.html : undefined) ?? (save === undefined ? undefined : pageBeside(save));
  return { save, html };
}

function reportFailure(outcome: Outcome, request: Request, isFirst: boolean): void {
  const minimal = outcome.shrunk ?? outcome;
  const { scenario, violation, story } = minimal;
  if (violation === undefined) return;
  if (!request.isKeepGoing) printLine(`${story.join('\n')}\n`);
  printLine(
    `seed ${scenario.seed} violates ${violation.checker} at ${(violation.at / 1000).toFixed(3)} s:`,
  );
  printLine(`  ${violation.text}`);
  if (scenario.exercises !== undefined) printLine(`  exercises: ${scenario.exercises.join(', ')}`);
  if (scenario.interruption !== undefined)
    printLine(`  interrupted exercise: ${scenario.interruption.exercise}`);
  else if (scenario.moves !== undefined)
    printLine(`  moves: ${scenario.moves.map(({ kind, node }) => `${kind} ${node}`).join(', ')}`);
  else if (outcome.shrunk !== undefined)
    printLine(
      `  shrunk from ${outcome.scenario.steps.length} steps to ${scenario.steps.length}: ${scenario.steps.map(({ kind }) => kind).join(', ')}`,
    );
  const { save, html } = failureFiles(scenario, request, isFirst);
  saveRun(minimal, { ...request, save, html });
  const plant = request.mutation === undefined ? '' : ` --plant ${request.mutation}`;
  if (save !== undefined) printLine(`  full log: npm run sim -- ${save}${plant} --story`);
}

/** Runs the jobs, and reports each failure as soon as it is known. */
async function runJobs(request: Request, coverage: Coverage | undefined): Promise<Totals> {
  const { jobs, isKeepGoing, isShrinking, isCovering, mutation, budgetMs } = request;
  const began = performance.now();
  const isSingle = jobs.length === 1;
  const totals = newTotals();
  let reportedAt = began;
  const options: BatchOptions = {
    ...{ isKeepGoing, isShrinking, isCovering, mutation, budgetMs },
    isStory: isSingle && request.isStory,
    replays: isSingle && request.html !== undefined ? 'all' : 'failures',
  };
  await runBatch(jobs, request.workers, options, (outcome) => {
    const { violation, occurrences, blocks = [] } = outcome;
    if (violation !== undefined) reportFailure(outcome, request, totals.held);
    else if (isSingle) {
      for (const line of outcome.story) printLine(line);
      saveRun(outcome, request);
    }
    addToTotals(totals, outcome);
    if (occurrences !== undefined) coverage?.add(occurrences, blocks);
    if (isSingle) printSummary(outcome);
    if (performance.now() - reportedAt < PROGRESS_EVERY_MS) return;
    reportedAt = performance.now();
    const total = budgetMs === undefined ? ` of ${jobs.length}` : '';
    printLine(`${totals.seeds}${total} seeds done, ${formatSeconds(reportedAt - began)}`);
  });
  return { ...totals, realMs: Math.round(performance.now() - began) };
}

function printTotals(totals: Totals, request: Request): void {
  for (const line of formatTotals(totals)) printLine(line);
  for (const file of totals.held && request.jobs.length > 1 ? [request.save, request.html] : [])
    if (file !== undefined) printLine(`${file} was not written, because no run has failed`);
}

async function simulateAll(request: Request): Promise<boolean> {
  const reporting = request.isCovering ? await import('./report/coverage.ts') : undefined;
  const merged = reporting && new reporting.Coverage(request.mutation);
  const totals = await runJobs(request, merged);
  printTotals(totals, request);
  const coverage = merged?.report();
  if (reporting !== undefined && coverage !== undefined) {
    for (const line of reporting.formatCoverage(coverage)) printLine(line);
    write('unreached branches', BRANCHES_FILE, reporting.formatUnreachedBranches(coverage));
  }
  if (request.isJson) printLine(JSON.stringify({ ...totals, coverage }));
  return totals.held;
}

const exitCode = await runCommand(
  withJobs(readOptions(process.argv.slice(2))),
  SIMULATOR_USAGE,
  simulateAll,
);
process.exitCode = exitCode === 0 && unwrittenFiles.length > 0 ? EXIT_CANNOT_CREATE : exitCode;

/**
 * Entry point of `npm run fuzz -- scheduler`. Every mutated CIB must be either scheduled or rejected with an error
 * message. The work runs in a worker thread, so that an infinite loop can be detected and its input saved.
 */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { COUNT, runTool, SEED } from '@holdfast/harness/command.js';
import { checkRecordedTrees, DECISION_MS_MAX, fuzz, type Fuzzed } from './fuzz-run.ts';

const USAGE = `npm run fuzz -- scheduler [--runs N] [--seed S]

  --runs N  the number of mutated clusters (default: 10,000)
  --seed S  the seed for the mutations
`;

type Told =
  | { readonly kind: 'begin'; readonly text: string }
  | { readonly kind: 'end'; readonly end: Fuzzed };

const CHECK_MS = 1000;
/** The limit is generous because it is wall-clock time, not CPU time, and a loaded machine is slow. */
const SILENCE_MS_MAX = DECISION_MS_MAX * 12;

function keep(text: string): string {
  const file = join(mkdtempSync(join(tmpdir(), 'holdfast-fuzz-')), 'cib.xml');
  writeFileSync(file, text);
  return file;
}

/** Runs the worker thread. Resolves to true if every input was scheduled or rejected with an error message. */
function watch(runs: number, seed: number): Promise<boolean> {
  const worker = new Worker(fileURLToPath(import.meta.url), { workerData: { runs, seed } });
  let [last, heardAt] = ['', Date.now()];
  const timer = setInterval(() => {
    if (Date.now() - heardAt < SILENCE_MS_MAX) return;
    process.stdout.write(`seed ${seed}: no decision after ${SILENCE_MS_MAX} ms: ${keep(last)}\n`);
    process.exit(1);
  }, CHECK_MS);
  worker.on('error', (error: Error) => {
    process.stdout.write(`seed ${seed}: ${error.message}; the input: ${keep(last)}\n`);
    process.exit(1);
  });
  return new Promise((resolve) => {
    worker.on('message', (told: Told) => {
      heardAt = Date.now();
      if (told.kind === 'begin') {
        last = told.text;
        return;
      }
      clearInterval(timer);
      sayEnd(seed, told.end, last);
      resolve(told.end.wrong === undefined);
    });
  });
}

function sayEnd(seed: number, { runs, refused, slowestMs, wrong }: Fuzzed, last: string): void {
  const slowest = `slowest ${slowestMs.toFixed(0)} ms of CPU`;
  process.stdout.write(`seed ${seed}: ${runs} runs, ${refused} refused, ${slowest}\n`);
  if (wrong !== undefined)
    process.stdout.write(`${wrong.slice(0, 4000)}\nthe input: ${keep(last)}\n`);
}

if (!isMainThread) {
  const { runs, seed } = workerData as { readonly runs: number; readonly seed: number };
  const tell = (told: Told): void => parentPort?.postMessage(told);
  const end = await fuzz({ runs, seed }, (text) => {
    tell({ kind: 'begin', text });
  });
  tell({ kind: 'end', end });
} else {
  await runTool(
    USAGE,
    { '--runs': COUNT, '--seed': SEED },
    (words) =>
      checkRecordedTrees() &&
      watch(words.number('--runs') ?? 10_000, words.number('--seed') ?? Date.now() % 1e6),
  );
}

// Runs the test files given as arguments one after the other, in this process. After each file it
// writes a line with the file's CPU time into the TAP output, so that the runner can split it.
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { readProcessStat } from '@holdfast/base/processes';
import { END_OF_FILE } from './tap-output.mjs';

// tap derives the names of temporary directories from the arguments that it sees when it is loaded.
// The first file makes those names unique among the workers; the whole list would be too long.
const files = process.argv.slice(2);
process.argv.splice(1, Infinity, files[0]);
const { default: t } = await import('tap');
await import('./strict-match.mjs');

/** The runner limits each file. A limit on the root test would apply to all files together. */
t.setTimeout(0);

/** Returns the CPU time of this process and its exited children. The kernel counts in ticks of 10 ms. */
function cpuMs() {
  const { cpuTicks, childrenCpuTicks } = readProcessStat('self');
  return (cpuTicks + childrenCpuTicks) * 10;
}

/** Random inputs are the same in every run, unless DRAWS selects another seed. */
async function seedRandomInputs(file) {
  if (!/from ["']fast-check["']/.test(readFileSync(file, 'utf8'))) return;
  const fc = await import('fast-check');
  fc.configureGlobal({ seed: Number(process.env['DRAWS'] ?? 1) });
}

/** Resolves with a new subtest as soon as it starts, which is when all earlier tests have ended. */
function nextTurn() {
  return new Promise((resolve) => {
    void t.test('between files', { buffered: false }, (turn) => void resolve(turn));
  });
}

const environment = { ...process.env };
// tap ends an idle root test that has a teardown, so one subtest stays open while a file is loaded.
let turn = await nextTurn();
for (const file of files) {
  const cpuBefore = cpuMs();
  await seedRandomInputs(file);
  await import(pathToFileURL(file).href);
  const next = nextTurn();
  turn.end();
  turn = await next;
  turn.comment(`${END_OF_FILE} ${cpuMs() - cpuBefore}`);
  for (const name of Object.keys(process.env)) Reflect.deleteProperty(process.env, name);
  Object.assign(process.env, environment);
}
turn.end();
t.end();

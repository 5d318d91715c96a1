// Runs Stryker on the files in scope.mjs. Fails if too few mutants are killed, or if a survivor has no reason.
import { globSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { installSeparately } from '../../build/install-separately.mjs';
import { ROOT } from '../../build/workspaces.mjs';
import { matchReasons, mutantName, readHarmlessNames } from './reasons.mjs';
import { KILLED_PERCENT_MIN, MUTATED } from './scope.mjs';

const USAGE = `Usage: npm run test:mutation [-- PART...]

Changes the quorum and fencing rules in one place at a time, and checks that a unit test fails.
With PART, mutates only the files whose path contains it.`;

/** Returns every mutant of the files, with its name and whether a test detected it. */
async function testMutants(files) {
  const { Stryker } = await import('@stryker-mutator/core');
  const results = await new Stryker({
    mutate: files,
    ignorePatterns: ['**', ...files.map((file) => `!/${file}`)],
    plugins: [join(import.meta.dirname, 'runner.mjs')],
    testRunner: 'holdfast',
    coverageAnalysis: 'perTest',
    concurrency: 1,
    // An endless loop is detected by counting its rounds, so a busy machine cannot kill a mutant.
    timeoutMS: 600_000,
    reporters: ['progress-append-only'],
    tempDirName: join(import.meta.dirname, 'node_modules/.sandboxes'),
    symlinkNodeModules: false,
    disableTypeChecks: false,
  }).runMutationTest();
  return results.map((mutant) => {
    const { fileName, status, statusReason = '', location } = mutant;
    const path = relative(ROOT, fileName);
    return {
      ...{ path, status, line: location.start.line },
      name: mutantName(path, readFileSync(fileName, 'utf8'), mutant),
      isKilled:
        status === 'Killed' || (status === 'Timeout' && statusReason.startsWith('Hit limit')),
    };
  });
}

function printScore(label, mutants) {
  const killed = mutants.filter(({ isKilled }) => isKilled).length;
  const percent = (100 * killed) / mutants.length;
  console.log(`${label}: ${killed} of ${mutants.length} mutants killed (${percent.toFixed(1)}%)`);
  return percent;
}

const parts = process.argv.slice(2);
const isComplete = parts.length === 0;
process.chdir(ROOT);
const files = globSync(MUTATED).filter(
  (file) => isComplete || parts.some((part) => file.includes(part)),
);
if (files.length === 0) {
  console.log(USAGE);
  process.exit(parts.includes('--help') ? 0 : 2);
}

installSeparately('Stryker', import.meta.dirname);
const mutants = await testMutants(files);
const survivors = mutants
  .filter(({ isKilled }) => !isKilled)
  .sort((a, b) => a.path.localeCompare(b.path) || a.line - b.line);
const { unexplained, unused } = matchReasons(survivors, readHarmlessNames());

const problems = unexplained.map(
  ({ name, status, line }) => `${status} in line ${line} of ${name}`,
);
if (unexplained.length > 0)
  problems.push('Add a test for each of these mutants, or its reason to harmless.txt.');
if (isComplete) problems.push(...unused.map((name) => `Remove from harmless.txt: ${name}`));
for (const [owner, own] of Map.groupBy(mutants, ({ path }) => path.split('/')[1]))
  printScore(owner, own);
if (printScore('total', mutants) < KILLED_PERCENT_MIN && isComplete)
  problems.push(`At least ${KILLED_PERCENT_MIN}% of the mutants must be killed.`);
for (const problem of problems) console.error(problem);
process.exitCode = problems.length === 0 ? 0 : 1;

// The checks of .ci/run: the static checks, npm test on a minimal host, and the system tests.
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { shellLine } from '@holdfast/base';
import { testEnvironment } from './environment.mjs';
import { runQueue } from './queue.mjs';
import {
  formatSeconds,
  isAllowedSkip,
  print,
  printProblems,
  printSlowest,
  printTotals,
} from './report.mjs';
import { describeStep, logTail, readTestResults, runStep } from './steps.mjs';

/** These end before the first test starts, so that they cannot delay a daemon. The longest comes first. */
const CPU_BOUND_SCRIPTS = [
  'format:check',
  'lint:syntax',
  'lint:types',
  'types',
  'layers',
  'prepare',
];

const env = testEnvironment();
const directory = mkdtempSync(join(tmpdir(), 'holdfast-gate-'));
const steps = [];

async function runScript(script) {
  const [command, log] = [`npm run ${script}`, join(directory, `${script}.log`)];
  const step = await runStep({ name: command, command, isolation: 'none' }, { env, log });
  steps.push(step);
  print(`${describeStep(step)}${step.isPassed ? '' : `\n${logTail(log, Infinity)}`}`);
}

/** `commandFor` receives the name of the file for the results. */
async function runSuite(name, commandFor) {
  print(`== ${name}`);
  const file = `results-${steps.length}.json`;
  steps.push(
    await runStep({ name, command: shellLine(...commandFor(file)), isolation: 'none' }, { env }),
  );
  return readTestResults(join(directory, file));
}

print(`== static checks and the bundle, on Node.js ${process.versions.node}`);
await runQueue(
  CPU_BOUND_SCRIPTS.map((script) => ({ seconds: 1, cpuSeconds: 1, run: () => runScript(script) })),
  availableParallelism(),
);

const unit = await runSuite('npm test, as an unprivileged user with only Node.js', (file) => [
  ...['bash', 'tools/test-runner/minimal-host.sh', directory],
  ...['npm', 'test', '--silent', '--', '--json', `/output/${file}`],
]);

// A second run replaces the first one's counts. A file that has already failed stays failed.
const incomplete = unit.filter(({ skipped, failed }) => skipped.length > 0 && failed === 0);
const asRoot = await runSuite(
  'the slow and system tests, and the unit tests that were skipped',
  (file) => [
    ...['node', 'tools/test-runner/main.mjs', '--json', join(directory, file)],
    ...['.slow.test.ts', '.system.test.ts', ...incomplete.map((result) => result.file.source)],
  ],
);
rmSync(directory, { recursive: true });

const results = [...unit.filter((result) => !incomplete.includes(result)), ...asRoot];
const forbiddenSkips = results.flatMap(({ file, skipped }) =>
  skipped.filter((skip) => !isAllowedSkip(skip)).map((skip) => ({ file, ...skip })),
);

printSlowest(results);
printProblems(results);
for (const { file, name, reason } of forbiddenSkips)
  print(`FAILED: the gate may not skip "${name}" in ${file.source}: ${reason}`);
print(`\nSteps, ${formatSeconds(process.uptime() * 1000)} in all:`);
for (const step of steps) print(describeStep(step));

// A failed step counts as a failure only if no failed test accounts for it.
const hasFailedTests = results.some(({ failed }) => failed > 0);
const failedSteps = hasFailedTests ? 0 : steps.filter(({ isPassed }) => !isPassed).length;
process.exitCode = printTotals(results, failedSteps + forbiddenSkips.length) ? 0 : 1;

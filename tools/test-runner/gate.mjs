// The checks of .ci/run: npm test on a minimal host, the system tests, and the static checks.
import { mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatSeconds, printProblems, printSlowest, printTotals } from './report.mjs';
import { describeStep, readTestResults, runStep } from './steps.mjs';

/** The lists run in parallel. */
const STATIC_CHECKS = [['npm run lint:gate'], ['npm run types:source', 'npm run layers']];

const directory = mkdtempSync(join(tmpdir(), 'holdfast-gate-'));
const print = (text) => process.stdout.write(`${text}\n`);
const steps = [];

/** Runs static checks at low priority, in parallel with the system tests, which mostly wait for timers. */
async function runStaticChecks(commands) {
  for (const command of commands) {
    const log = join(directory, `${command.replaceAll(' ', '-')}.log`);
    const step = await runStep(command, ['nice', ...command.split(' ')], openSync(log, 'w'));
    steps.push(step);
    print(`== ${describeStep(step)}${step.isPassed ? '' : `\n${readFileSync(log, 'utf8')}`}`);
  }
}

/** `command` receives the name of the file for the results. */
async function runSuite(name, command) {
  print(`== ${name}`);
  const file = `results-${steps.length}.json`;
  const step = await runStep(name, command(file));
  steps.push(step);
  return readTestResults(join(directory, file));
}

const npm = (script, ...args) => ['npm', 'run', '--silent', script, '--', ...args];
const minimalHost = ['bash', 'tools/test-runner/minimal-host.sh', directory];

const unit = await runSuite('npm test, as an unprivileged user with only Node.js', (file) => [
  ...minimalHost,
  ...['npm', 'test', '--silent', '--', '--json', `/output/${file}`],
]);

const staticChecks = Promise.all(STATIC_CHECKS.map(runStaticChecks));
const system = await runSuite('npm run test:system', (file) =>
  npm('test:system', '--json', join(directory, file)),
);

// A second run replaces the first one's counts. A file that has already failed stays failed.
const incomplete = unit.filter(({ skipped, failed }) => skipped.length > 0 && failed === 0);
const sources = incomplete.map(({ file }) => file.source);
const repeated =
  sources.length === 0
    ? []
    : await runSuite('the unit tests that were skipped, with peers and third-party cases', (file) =>
        npm('test', '--json', join(directory, file), ...sources),
      );
await staticChecks;
rmSync(directory, { recursive: true });

const results = [...unit.filter((result) => !incomplete.includes(result)), ...repeated, ...system];
/** Everything else is installed, so only third-party cases may be missing. */
const isAllowedSkip = ({ reason }) => /^needs (third-party cases: [^;]*(; |$))+$/.test(reason);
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

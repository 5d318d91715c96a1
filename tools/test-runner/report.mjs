// Prints the progress and the summary of a test run.
import { failureLines } from './tap-output.mjs';

const FAILURE_LINES_MAX = 200;
const SLOWEST_COUNT = 10;

export const print = (text) => process.stdout.write(`${text}\n`);
const sum = (results, count) => results.reduce((total, result) => total + count(result), 0);

export function formatSeconds(ms) {
  return `${(ms / 1000).toFixed(1)} s`;
}

/** Returns true if nothing has failed or was skipped. */
export function isComplete({ failed, skipped }) {
  return failed === 0 && skipped.length === 0;
}

/** Third-party cases are the only prerequisite that the project cannot install. */
export function isAllowedSkip({ reason }) {
  return /^needs (third-party cases: [^;]*(; |$))+$/.test(reason);
}

/** Prints one line for the file, followed by the output of whatever failed. */
export function printResult({ file, passed, failed, skipped, wallMs, output }, position, total) {
  const counter = `[${String(position).padStart(String(total).length)}/${total}]`;
  const details = [
    `${passed} passed`,
    ...(failed > 0 ? [`${failed} failed`] : []),
    ...(skipped.length > 0 ? [`${skipped.length} skipped`] : []),
    formatSeconds(wallMs),
  ];
  print(`${counter} ${failed > 0 ? 'FAILED' : 'ok    '} ${file.source} (${details.join('; ')})`);
  if (failed > 0) print(failureLines(output, FAILURE_LINES_MAX).join('\n'));
}

export function printSlowest(results) {
  print(`\nThe slowest files (real time, CPU time):`);
  const slowest = results.toSorted((a, b) => b.wallMs - a.wallMs).slice(0, SLOWEST_COUNT);
  for (const { file, wallMs, cpuMs } of slowest)
    print(
      `${formatSeconds(wallMs).padStart(9)}${formatSeconds(cpuMs).padStart(9)}  ${file.source}`,
    );
}

/** Prints the number of skipped tests for each reason. */
export function printSkips(results) {
  const skips = results.flatMap(({ skipped }) => skipped);
  if (skips.length > 0) print('\nSkipped tests:');
  for (const reason of [...new Set(skips.map((skip) => skip.reason))].sort())
    print(
      `${String(skips.filter((skip) => skip.reason === reason).length).padStart(5)}  ${reason}`,
    );
}

/** Prints the skipped tests, and the files that failed. */
export function printProblems(results) {
  printSkips(results);
  const failures = results.filter(({ failed }) => failed > 0);
  if (failures.length > 0) print('\nFailed files:');
  for (const { file } of failures) print(`  ${file.source}`);
}

/** Prints the last line of a run. Returns true if something passed and nothing failed. */
export function printTotals(results, otherFailures = 0) {
  const passed = sum(results, (result) => result.passed);
  const failed = sum(results, (result) => result.failed) + otherFailures;
  const skipped = sum(results, (result) => result.skipped.length);
  print(`\n${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`);
  return passed > 0 && failed === 0;
}

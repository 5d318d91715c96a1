// Runs test files in one worker process, and returns a result for each.
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { ROOT } from '../build/workspaces.mjs';
import { isUnitSuite } from './files.mjs';
import { killGroup, startProcess } from './processes.mjs';
import { withSourceLocations } from './source-locations.mjs';
import { countAssertions, END_OF_FILE } from './tap-output.mjs';

const WORKER = join(ROOT, 'tools/test-runner/worker.mjs');
const END_LINE = new RegExp(`^ *# ${END_OF_FILE} (\\d+)$`);

/** A file that takes longer is considered hung. These limits allow for a heavily loaded host. */
const FILE_MS_MAX = {
  unit: 600_000,
  slow: 600_000,
  system: 600_000,
  release: 3_600_000,
  extended: 3_600_000,
};
/** After its last file, a worker only has to run its teardown and exit. */
const EXIT_MS_MAX = 60_000;

/**
 * Calls `onResult` once for each file, with `{ file, passed, failed, skipped, wallMs, cpuMs, output }`.
 * If a file crashes or hangs the worker, the remaining files continue in a new one.
 */
export async function runFiles(files, environment, onResult) {
  for (let done = 0; done < files.length;)
    done += await runWorker(files.slice(done), environment, onResult);
}

/** Returns the number of files for which it has reported a result, which is at least one. */
async function runWorker(files, environment, onResult) {
  const { child, ended } = startWorker(files, environment);
  let done = 0;
  let lines = [];
  let startedAt = performance.now();
  let last;
  let timer;
  const setLimit = (limitMs, complaint) => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      lines.push(`# ${complaint} after ${limitMs / 1000} s`);
      killGroup(child);
    }, limitMs);
  };
  const endFile = (cpuMs) => {
    const result = { file: files[done], lines, wallMs: performance.now() - startedAt, cpuMs };
    done += 1;
    startedAt = performance.now();
    return result;
  };
  const onLine = (line) => {
    const [, cpuMs] = END_LINE.exec(line) ?? [];
    if (cpuMs === undefined) {
      lines.push(line);
    } else if (done < files.length - 1) {
      onResult(evaluate(endFile(Number(cpuMs)), true));
      lines = [];
      setLimit(FILE_MS_MAX[files[done].suite], 'killed: still running');
    } else {
      // The result of the last file includes the exit of the worker.
      last ??= endFile(Number(cpuMs));
      setLimit(EXIT_MS_MAX, 'killed: a test left a timer, socket or process open');
    }
  };
  setLimit(FILE_MS_MAX[files[0].suite], 'killed: still running');
  for (const input of [child.stdout, child.stderr]) createInterface({ input }).on('line', onLine);
  const { isClean, cpuMs } = await ended;
  clearTimeout(timer);
  // A failure in any file sets the exit code, so the code reflects the last file only if no earlier file has failed.
  const hasEnded = last !== undefined && child.signalCode === null;
  const result = { ...(last ?? endFile(0)), ...(cpuMs !== undefined && { cpuMs }) };
  onResult(evaluate(result, hasEnded && (isClean || hasCountedFailure(lines))));
  return done;
}

/** tap ends its output with a summary, which mentions failures if an assertion has failed. */
function hasCountedFailure(lines) {
  return lines.some((line) => /^# \{ total: .*\bfail: [1-9]/.test(line));
}

function startWorker(files, environment) {
  const [{ suite }] = files;
  const timeoutSeconds = String(FILE_MS_MAX[suite] / 1000);
  return startProcess(
    [process.execPath, WORKER, ...files.map(({ compiled }) => join(ROOT, compiled))],
    {
      env: { ...environment, TAP: '1', FORCE_COLOR: '0', TAP_TIMEOUT: timeoutSeconds },
      output: 'pipe',
      isolation: isUnitSuite(suite) ? 'none' : 'full',
    },
  );
}

/** Builds the result for a file. A file also fails if it did not run to completion or made no assertions. */
function evaluate({ file, lines, wallMs, cpuMs }, isComplete) {
  const isEmpty = (counts) => counts.passed + counts.failed + counts.skipped.length === 0;
  const counts = countAssertions(lines.join('\n'));
  const complaints = [
    ...(isComplete ? [] : ['# the test process crashed or was killed']),
    ...(isEmpty(counts) ? ['# this file has no assertion'] : []),
  ];
  const failed = Math.max(counts.failed, complaints.length > 0 ? 1 : 0);
  const output = failed === 0 ? '' : withSourceLocations([...lines, ...complaints].join('\n'));
  return { file, ...counts, failed, wallMs, cpuMs, output };
}

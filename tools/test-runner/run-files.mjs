// Runs test files in one worker process, and returns a result for each.
import { spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { ROOT } from '../build/workspaces.mjs';
import { countAssertions, END_OF_FILE } from './tap-output.mjs';

const WORKER = join(ROOT, 'tools/test-runner/worker.mjs');
const END_LINE = new RegExp(`^ *# ${END_OF_FILE} (\\d+)$`);

/** A file that takes longer is considered hung. These limits allow for a heavily loaded host. */
const FILE_MS_MAX = { unit: 600_000, system: 600_000, release: 3_600_000 };
/** After its last file, a worker only has to run its teardown and exit. */
const EXIT_MS_MAX = 60_000;
/** A process that a test left behind may hold the pipes open after the worker has exited. */
const PIPES_MS_MAX = 2000;

/**
 * Gives a worker its own network, its own names for network namespaces, and its own processes, so
 * that tests with fixed addresses and ports can run in parallel and leave nothing behind. The
 * shell stays as PID 1 to reap orphans.
 */
const ISOLATION = [
  ...[
    'unshare',
    '--net',
    '--mount',
    '--pid',
    '--fork',
    '--kill-child',
    '--mount-proc',
    'sh',
    '-ec',
  ],
  'mkdir -p /run/netns; mount -t tmpfs tmpfs /run/netns; ip link set lo up; "$@"; exit',
  'sh',
];

let canIsolate;
export function canIsolateTests() {
  canIsolate ??= spawnSync(ISOLATION[0], [...ISOLATION.slice(1), 'true']).status === 0;
  return canIsolate;
}

const running = new Set();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.once(signal, () => {
    for (const child of running) killGroup(child);
    process.kill(process.pid, signal);
  });
}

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
  const child = startWorker(files, environment);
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
      last = endFile(Number(cpuMs));
      setLimit(EXIT_MS_MAX, 'killed: a test left a timer, socket or process open');
    }
  };
  setLimit(FILE_MS_MAX[files[0].suite], 'killed: still running');
  for (const input of [child.stdout, child.stderr]) createInterface({ input }).on('line', onLine);
  const isCleanExit = await exitOf(child);
  clearTimeout(timer);
  // A failure in any file sets the exit code, so the code reflects the last file only if no earlier file has failed.
  const hasEnded = last !== undefined && child.signalCode === null;
  onResult(evaluate(last ?? endFile(0), hasEnded && (isCleanExit || hasCountedFailure(lines))));
  return done;
}

/** tap ends its output with a summary, which mentions failures if an assertion has failed. */
function hasCountedFailure(lines) {
  return lines.some((line) => /^# \{ total: .*\bfail: [1-9]/.test(line));
}

function startWorker(files, environment) {
  const isIsolated = files[0].suite !== 'unit' && canIsolateTests();
  const [program, ...args] = [
    ...(isIsolated ? ISOLATION : []),
    ...[process.execPath, '--enable-source-maps', WORKER],
    ...files.map(({ compiled }) => join(ROOT, compiled)),
  ];
  const timeoutSeconds = String(FILE_MS_MAX[files[0].suite] / 1000);
  const child = spawn(program, args, {
    cwd: ROOT,
    // Use a separate process group, so that processes left behind by a test can be killed with the worker.
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...environment, TAP: '1', FORCE_COLOR: '0', TAP_TIMEOUT: timeoutSeconds },
  });
  running.add(child);
  return child;
}

/** Resolves when the worker has exited and its output has been read: true if it succeeded. */
function exitOf(child) {
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', () => {
      running.delete(child);
      killGroup(child);
      setTimeout(() => {
        child.stdout.destroy();
        child.stderr.destroy();
      }, PIPES_MS_MAX).unref();
    });
    child.once('close', (code) => resolve(code === 0));
  });
}

function killGroup(child) {
  try {
    process.kill(-child.pid, 'SIGKILL');
  } catch (error) {
    if (error.code !== 'ESRCH') throw error;
  }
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
  const output = failed === 0 ? '' : [...lines, ...complaints].join('\n');
  return { file, ...counts, failed, wallMs, cpuMs, output };
}

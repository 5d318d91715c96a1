// Starts the processes of tests, isolates them from each other, and ends everything that they leave behind.
import { spawn, spawnSync } from 'node:child_process';
import { constants } from 'node:os';
import { ROOT } from '../build/workspaces.mjs';
import { createCpuMeter } from './cpu.mjs';

/** A process that a test left behind may hold the pipes open after the test has exited. */
const PIPES_MS_MAX = 2000;
const STOP_MS_MAX = 10_000;

/**
 * Gives a test its own network, its own names for network namespaces, and its own processes, so
 * that tests with fixed addresses and ports can run in parallel and leave nothing behind. The
 * shell stays as PID 1 to reap orphans.
 */
const ISOLATION = [
  ...'unshare --net --mount --pid --fork --kill-child --mount-proc sh -ec'.split(' '),
  'mkdir -p /run/netns; mount -t tmpfs tmpfs /run/netns; ip link set lo up; "$@"; exit',
  'sh',
];
/** Gives only its own processes to a test that needs this machine's network. */
const PROCESS_ISOLATION = [
  ...'unshare --pid --fork --kill-child --mount-proc sh -c'.split(' '),
  ...['"$@"; exit', 'sh'],
];

let canIsolate;
/** @returns {boolean} */
export function canIsolateTests() {
  canIsolate ??= spawnSync(ISOLATION[0], [...ISOLATION.slice(1), 'true']).status === 0;
  return canIsolate;
}

const running = new Set();
process.once('exit', () => {
  for (const stop of running) stop();
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.once(signal, () => process.exit(128 + constants.signals[signal]));

/** @typedef {'none' | 'processes' | 'full'} Isolation Applies only if this user may create namespaces. */

/**
 * Starts a command in the checkout. `ended` resolves when it has exited and its output has been read.
 *
 * @param {string[]} command
 * @param {{ env: NodeJS.ProcessEnv, output: 'pipe' | 'inherit' | number, isolation: Isolation }} options
 * @returns {{ child: import('node:child_process').ChildProcess, stop: () => void, ended: Promise<{ isClean: boolean, cpuMs?: number }> }}
 */
export function startProcess(command, { env, output, isolation }) {
  const isIsolated = isolation !== 'none' && canIsolateTests();
  const meter = isIsolated ? createCpuMeter() : undefined;
  const namespaces = isolation === 'full' ? ISOLATION : PROCESS_ISOLATION;
  const [program, ...args] = [
    ...(meter?.prefix ?? []),
    ...(isIsolated ? namespaces : []),
    ...command,
  ];
  // A separate process group allows processes that a test left behind to be killed with it.
  const child = spawn(program, args, {
    cwd: ROOT,
    detached: true,
    stdio: ['ignore', output, output],
    env,
  });
  let isStopping = false;
  const stop = () => {
    isStopping = true;
    // Without a PID namespace, only the program itself can end the daemons and workers in other process groups.
    killGroup(child, isIsolated ? 'SIGKILL' : 'SIGTERM');
    setTimeout(() => killGroup(child), STOP_MS_MAX).unref();
  };
  running.add(stop);
  const ended = new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', () => {
      running.delete(stop);
      if (!isStopping) killGroup(child);
      setTimeout(() => {
        child.stdout?.destroy();
        child.stderr?.destroy();
      }, PIPES_MS_MAX).unref();
    });
    child.once('close', (code) => resolve({ isClean: code === 0, cpuMs: meter?.finish() }));
  });
  return { child, stop, ended };
}

/** @param {import('node:child_process').ChildProcess} child */
export function killGroup(child, signal = 'SIGKILL') {
  try {
    process.kill(-child.pid, signal);
  } catch (error) {
    if (error.code !== 'ESRCH') throw error;
  }
}

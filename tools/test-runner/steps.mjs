// Runs the steps of the gate, the release check and the search.
import { closeSync, existsSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { ROOT } from '../build/workspaces.mjs';
import { startProcess } from './processes.mjs';
import { formatSeconds } from './report.mjs';

/** A step that takes longer is considered hung. */
export const hungMsOf = ({ minutes }) => (minutes === undefined ? 60 : 3 * minutes + 10) * 60_000;

/** @typedef {{ name: string, isPassed: boolean, isTimedOut?: boolean, wallMs: number, cpuMs?: number }} StepResult */

/**
 * Runs a shell command in the checkout. Without `log`, the command prints to this process's output.
 *
 * @param {{ name: string, command: string, isolation?: import('./processes.mjs').Isolation }} step
 * @param {{ env: NodeJS.ProcessEnv, log?: string, limitMs?: number }} options
 * @returns {Promise<StepResult>}
 */
export async function runStep(
  { name, command, isolation = 'full' },
  { env, log, limitMs = hungMsOf({}) },
) {
  const startedAt = performance.now();
  if (log !== undefined) mkdirSync(dirname(resolve(ROOT, log)), { recursive: true });
  const output = log === undefined ? 'inherit' : openSync(resolve(ROOT, log), 'w');
  const { stop, ended } = startProcess(['sh', '-c', command], { env, output, isolation });
  if (log !== undefined) closeSync(output);
  let isTimedOut = false;
  const timer = setTimeout(() => {
    isTimedOut = true;
    stop();
  }, limitMs);
  const { isClean, cpuMs } = await ended;
  clearTimeout(timer);
  return {
    name,
    isPassed: isClean && !isTimedOut,
    isTimedOut,
    wallMs: performance.now() - startedAt,
    cpuMs,
  };
}

/** @param {StepResult} result */
export function describeStep({ name, isPassed, isTimedOut, wallMs }) {
  return `${isPassed ? 'ok    ' : 'FAILED'}${formatSeconds(wallMs).padStart(10)}  ${name}${isTimedOut ? ' (timed out)' : ''}`;
}

/** @returns {string} The last lines of a log. */
export function logTail(log, count = 40) {
  return readFileSync(resolve(ROOT, log), 'utf8').trimEnd().split('\n').slice(-count).join('\n');
}

/** Returns the results that `tools/test-runner/main.mjs --json` has written, or none if it did not get that far. */
export function readTestResults(path) {
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : [];
}

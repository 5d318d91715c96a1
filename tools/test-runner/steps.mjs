// Runs the commands of the gate and of the nightly run.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { ROOT } from '../build/workspaces.mjs';
import { formatSeconds } from './report.mjs';

/**
 * Runs a command in the checkout, and returns `{ name, isPassed, wallMs }`. `output` is a file
 * descriptor for everything that the command prints; by default it prints to this process's output.
 */
export async function runStep(name, [program, ...args], output = 'inherit') {
  const startedAt = performance.now();
  const child = spawn(program, args, { cwd: ROOT, stdio: ['ignore', output, output] });
  const [code] = await once(child, 'exit');
  return { name, isPassed: code === 0, wallMs: performance.now() - startedAt };
}

export function describeStep({ name, isPassed, wallMs }) {
  return `${isPassed ? 'ok    ' : 'FAILED'}${formatSeconds(wallMs).padStart(10)}  ${name}`;
}

/** Returns the results that `tools/test-runner/main.mjs --json` has written, or none if it did not get that far. */
export function readTestResults(path) {
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : [];
}

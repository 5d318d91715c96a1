/** `@holdfast/agent/process` runs an agent as a standalone process, from its `main.ts`. */
import { spawn } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import * as fs from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { isMainThread } from 'node:worker_threads';
import { isOwnLimitError, monotonicNow, wallClockNow } from '@holdfast/base';
import { allowSlowConnections } from '@holdfast/base/connections';
import type { Agent } from './agent.ts';
import type { FenceAgent } from './fence/agent.ts';
import type { Host } from './host.ts';
import { fenceMain } from './main-fence.ts';
import { ocfMain, type Shell } from './main-ocf.ts';
import { appendTrace } from './trace-file.ts';

export { appendTrace };

const FENCE_AGENT_RUN = Symbol.for('holdfast.fence-agent-run');

export const processHost: Host = {
  spawn,
  fs,
  system: {
    pid: process.pid,
    read: (path) => unlessUnreadable(() => readFileSync(path, 'utf8')),
    list: (path) => unlessUnreadable(() => readdirSync(path)) ?? [],
    readLink: (path) => unlessUnreadable(() => readlinkSync(path)),
    realPath: (path) => fs.realpath(path).catch(() => undefined),
    stat: (path) => fs.stat(path).catch(() => undefined),
  },
  kill: (pid, signal) => process.kill(pid, signal),
  setImmediate,
  setTimeout,
  clearTimeout,
  now: wallClockNow,
  monotonicNow,
};

/** Runs the agent as an OCF executable and returns its exit code, which also becomes that of the process. */
export function runAgent(agent: Agent): Promise<number> {
  allowSlowConnections();
  return withExitCode(ocfMain(agent, processHost, processShell()));
}

/**
 * Runs the agent if its file is the main program. Call this on the last line of a file that serves both as an
 * executable and as a plugin that the daemon imports. `url` is the file's own `import.meta.url`.
 */
export async function runAgentIfMain(url: string, agent: Agent | FenceAgent): Promise<void> {
  const [, program] = process.argv;
  if (!isMainThread || program === undefined) return;
  // Compare real paths, because agents are often installed as symbolic links.
  const isMain = realpathSync(program) === realpathSync(fileURLToPath(url));
  if (isMain) await (agent.kind === 'fence' ? runFenceAgent(agent) : runAgent(agent));
}

/** Like `runAgent`, but runs a fence executable, which has its parameters on stdin. */
export function runFenceAgent(agent: FenceAgent): Promise<number> {
  allowSlowConnections();
  Reflect.set(globalThis, FENCE_AGENT_RUN, true);
  const shell = { ...processShell(), stdin: () => text(process.stdin) };
  return withExitCode(fenceMain(agent, processHost, shell));
}

/** Returns whether any copy of this library has started a fence agent in this process. */
export function hasRunFenceAgent(): boolean {
  return FENCE_AGENT_RUN in globalThis;
}

/** Node.js would exit with 0, which means success, if the caller ignored the result or an action never settled. */
async function withExitCode(running: Promise<number>): Promise<number> {
  const failUnfinished = (): void => {
    process.stderr.write('the action never returned: it awaits a promise that nothing resolves\n');
    process.exitCode = 1;
  };
  process.once('beforeExit', failUnfinished);
  const code = await running.finally(() => process.off('beforeExit', failUnfinished));
  process.exitCode = code;
  return code;
}

function processShell(): Shell {
  return {
    argv: process.argv.slice(2),
    env: process.env,
    out: (words) => process.stdout.write(words),
    err: (words) => process.stderr.write(words),
    trace: appendTrace,
  };
}

function unlessUnreadable<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch (cause) {
    // An absent entry in /proc means that a process has exited.
    if (isOwnLimitError(cause)) throw cause;
    return undefined;
  }
}

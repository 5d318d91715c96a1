/**
 * Starts an agent process, collects its output and kills it on request. The result is reported exactly once, after
 * the process has really exited.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { wallClockNow } from '@holdfast/base';
import type { OutputPipe, OutputPipes } from './output-pipes.ts';
import { AGENT_RUN_MARK, isProcessGone, killProcesses } from './process-tree.ts';
import { spawnUnprotected } from './protection.ts';

/** Maximum output kept per stream (C1.5.1). The rest is read and discarded. */
const OUTPUT_MAX = 10 * 1024 * 1024;

/**
 * How long the pipes may stay open after the process has exited. Processes that inherited them are not waited for
 * (C1.5.2).
 */
const PIPES_MS = 50;

/** Initial and maximum interval for polling whether killed processes have exited. */
const GONE_FIRST_MS = 5;
const GONE_MAX_MS = 500;

/** Options shared by all agent processes. */
export type ChildOptions = {
  /** The working directory. `/` is used if it no longer exists. */
  readonly directory: string;
  readonly pipes: OutputPipes;
  /** Called as soon as a process has been spawned. */
  readonly onSpawned: (mark: string, pid: number) => void;
};

export type ChildCommand = {
  readonly path: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly options: ChildOptions;
  readonly mark: string;
  /** Text for stdin, or undefined for /dev/null. */
  readonly stdin?: string;
  /**
   * Whether the process leads its own process group (C1.4.2), so that signals to its group do not reach the daemon.
   * Node also makes it a session leader.
   */
  readonly leadsGroup?: boolean;
  /** The user to run as, or undefined for the daemon's own user. */
  readonly user?: { readonly uid: number; readonly gid: number } | undefined;
};

export type ChildEnd = {
  readonly startedAt: number;
  readonly execMs: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly isTruncated: boolean;
  readonly how:
    | { readonly kind: 'exited'; readonly code: number }
    | { readonly kind: 'signalled'; readonly signal: string }
    /** Killed by the daemon. This result implies nothing about the state of the resource. */
    | { readonly kind: 'killed' }
    | { readonly kind: 'not-started'; readonly errno: string };
};

export type AgentChild = {
  /** Kills the agent and all processes that it started, or only the agent itself if `isAlone` is true. */
  readonly kill: (isAlone?: boolean) => void;
};

type Output = NodeJS.ReadableStream & { destroy(): unknown };

type Spawned = {
  readonly child: ChildProcess;
  readonly stdout: Output | null;
  readonly stderr: Output | null;
};

function spawnCommand(command: ChildCommand): Spawned {
  const { directory, pipes } = command.options;
  const [stdout, stderr] = [pipes.open(), pipes.open()];
  try {
    const child = spawnUnprotected(() =>
      spawn(command.path, [...command.args], {
        cwd: existsSync(directory) ? directory : '/',
        env: { ...command.env, [AGENT_RUN_MARK]: command.mark },
        stdio: [
          command.stdin === undefined ? 'ignore' : 'pipe',
          writeEnd(stdout),
          writeEnd(stderr),
        ],
        detached: command.leadsGroup === true,
        ...command.user,
      }),
    );
    const output = { stdout: stdout?.stream, stderr: stderr?.stream };
    return {
      child,
      stdout: output.stdout ?? child.stdout,
      stderr: output.stderr ?? child.stderr,
    };
  } finally {
    for (const pipe of [stdout, stderr]) if (pipe !== undefined) closeSync(pipe.writeEnd);
  }
}

/** Returns the write end of a named pipe, falling back to Node's own pipes. */
function writeEnd(pipe: OutputPipe | undefined): number | 'pipe' {
  return pipe?.writeEnd ?? 'pipe';
}

export function startChild(command: ChildCommand, onEnd: (ended: ChildEnd) => void): AgentChild {
  const startedAt = wallClockNow();
  const from = performance.now();
  const { mark, stdin } = command;
  const { child, ...output } = spawnCommand(command);
  if (child.pid !== undefined) command.options.onSpawned(mark, child.pid);
  const stdout = collect(output.stdout);
  const stderr = collect(output.stderr);
  let isKilled = false;
  let isOver = false;
  const end = (how: ChildEnd['how']): void => {
    if (isOver) return;
    isOver = true;
    output.stdout?.destroy();
    output.stderr?.destroy();
    onEnd({
      startedAt,
      execMs: performance.now() - from,
      stdout: stdout.text(),
      stderr: stderr.text(),
      isTruncated: stdout.isTruncated() || stderr.isTruncated(),
      how,
    });
  };
  child.stdin?.on('error', () => undefined);
  child.stdin?.end(stdin);
  child.once('error', (cause) => {
    end({ kind: 'not-started', errno: 'code' in cause ? String(cause.code) : cause.message });
  });
  child.once('exit', (code, signal) => {
    if (isKilled) return;
    if (code === null) {
      // The agent was killed externally in the middle of its work, so kill whatever it has started so far.
      void killAgentProcesses(undefined, mark).then(() => {
        end({ kind: 'signalled', signal: signal ?? 'a signal' });
      });
      return;
    }
    const how: ChildEnd['how'] = { kind: 'exited', code };
    void Promise.all([stdout.whenClosed, stderr.whenClosed]).then(() => {
      end(how);
    });
    // On a busy host, this timer may fire before the pipes have been read. `setImmediate` lets the reads happen
    // first.
    setTimeout(() => setImmediate(end, how), PIPES_MS);
  });
  const kill = (isAlone = false): void => {
    if (isKilled || isOver) return;
    isKilled = true;
    void killAgent(child, mark, isAlone).then(() => {
      end({ kind: 'killed' });
    });
  };
  return { kill };
}

async function killAgent(child: ChildProcess, mark: string, isAlone: boolean): Promise<void> {
  const isRunning = child.exitCode === null && child.signalCode === null;
  if (!isAlone) return killAgentProcesses(isRunning ? child.pid : undefined, mark);
  if (!isRunning) return;
  const ended = new Promise<void>((resolve) => {
    child.once('exit', () => {
      resolve();
    });
  });
  child.kill('SIGKILL');
  await ended;
}

/** Kills the processes of the given operations and resolves when all of them have exited. */
export async function killAgentProcesses(
  root: number | undefined,
  ...marks: readonly string[]
): Promise<void> {
  let victims = killProcesses({ marks: new Set(marks), roots: root === undefined ? [] : [root] });
  let pauseMs = GONE_FIRST_MS;
  for (;;) {
    victims = victims.filter((victim) => !isProcessGone(victim));
    if (victims.length === 0) return;
    await sleep(pauseMs);
    pauseMs = Math.min(GONE_MAX_MS, pauseMs * 2);
  }
}

type Collected = {
  readonly text: () => string;
  readonly isTruncated: () => boolean;
  readonly whenClosed: Promise<void>;
};

function collect(stream: Output | null): Collected {
  const chunks: Buffer[] = [];
  let length = 0;
  let isTruncated = false;
  stream?.on('data', (chunk: Buffer) => {
    if (length >= OUTPUT_MAX) {
      isTruncated = true;
      return;
    }
    chunks.push(chunk);
    length += chunk.length;
  });
  return {
    text: () => Buffer.concat(chunks).toString().slice(0, OUTPUT_MAX),
    isTruncated: () => isTruncated,
    whenClosed: new Promise((resolve) => {
      if (stream === null) resolve();
      else stream.once('close', resolve);
    }),
  };
}

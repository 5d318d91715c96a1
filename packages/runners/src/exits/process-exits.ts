/**
 * Reports the exits of processes that are not children of the daemon. `libexec/process-watcher` waits for them without
 * using the CPU. Processes that the watcher cannot watch are polled.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow, note, type Note } from '@holdfast/base';
import { installedFolder } from '@holdfast/base/installation';
import { isProcessGone, type ProcessId } from '../process/process-tree.ts';

/** The polling interval grows with the number of polled processes, so that the cost of polling has a fixed limit. */
const POLL_MS_MIN = 200;
const POLL_MS_PER_PROCESS = 20;

/** A watcher that exits sooner than this after its start is not started again. */
const WATCHER_LIFE_MS_MIN = 10_000;

const REAP_POLL_FIRST_MS = 2;
const REAP_POLL_MAX_MS = 50;
const REAP_WAIT_MS_MAX = 3000;

type Watched = {
  readonly process: ProcessId;
  readonly listeners: Set<() => void>;
};

/** Owns the watcher, which is started for the first process, until `close` is called. */
export class ProcessExits {
  readonly #log: (note: Note) => void;
  readonly #command: readonly string[];
  /** The keys of both maps have the form "PID START_TIME", as in the watcher's protocol. */
  readonly #watched = new Map<string, Watched>();
  readonly #polled = new Map<string, ProcessId>();
  #watcher: ChildProcess | undefined;
  #isWatcherUsable = true;
  #hasWarned = false;
  #pollTimer: NodeJS.Timeout | undefined;

  constructor(
    log: (note: Note) => void,
    command = ['/usr/bin/perl', join(installedFolder('libexec'), 'process-watcher')],
  ) {
    this.#log = log;
    this.#command = command;
  }

  /** Calls `onExit` once, and never synchronously. Returns a function that cancels the watch. */
  watch(process: ProcessId, onExit: () => void): () => void {
    const key = `${process.pid} ${process.startTime}`;
    const watched = this.#watched.get(key) ?? { process, listeners: new Set() };
    watched.listeners.add(onExit);
    if (!this.#watched.has(key)) {
      this.#watched.set(key, watched);
      this.#request(key, process);
    }
    return () => {
      watched.listeners.delete(onExit);
      if (watched.listeners.size > 0 || this.#watched.get(key) !== watched) return;
      this.#watched.delete(key);
      if (!this.#polled.delete(key)) this.#watcher?.stdin?.write(`forget ${key}\n`);
    };
  }

  close(): void {
    this.#isWatcherUsable = false;
    this.#watcher?.stdin?.end();
    this.#watcher = undefined;
    this.#watched.clear();
    this.#polled.clear();
    clearTimeout(this.#pollTimer);
  }

  #request(key: string, process: ProcessId): void {
    if (this.#isWatcherUsable) this.#watcher ??= this.#startWatcher();
    if (this.#watcher === undefined) this.#poll(key, process);
    else this.#watcher.stdin?.write(`watch ${key}\n`);
  }

  #startWatcher(): ChildProcess | undefined {
    const startedAt = monotonicNow();
    const watcher = spawnWatcher(this.#command, (line) => {
      this.#onResponse(line);
    });
    if (watcher === undefined) this.#disableWatcher();
    const onEnd = (): void => {
      if (this.#watcher !== watcher) return;
      this.#watcher = undefined;
      if (monotonicNow() - startedAt < WATCHER_LIFE_MS_MIN) this.#disableWatcher();
      this.#polled.clear();
      for (const [key, { process }] of this.#watched) this.#request(key, process);
    };
    return watcher?.once('error', onEnd).once('close', onEnd);
  }

  #disableWatcher(): void {
    this.#isWatcherUsable = false;
    this.#warn(`${this.#command.join(' ')} could not be run or has exited`);
  }

  #onResponse(line: string): void {
    const [, response, key = ''] = /^(\w+) (.*)$/.exec(line) ?? [];
    const process = this.#watched.get(key)?.process;
    if (process === undefined) return;
    if (response === 'exited' || isProcessGone(process)) {
      this.#onExit(key);
      return;
    }
    this.#warn(`pidfd_open(2) failed for process ${process.pid}`);
    this.#poll(key, process);
  }

  #warn(problem: string): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    const text = `${problem}; holdfastd will poll the processes of resources, which detects their exits later`;
    this.#log(note('notice', 'process-watcher', text));
  }

  #poll(key: string, process: ProcessId): void {
    this.#polled.set(key, process);
    this.#schedulePoll();
  }

  #schedulePoll(): void {
    if (this.#polled.size === 0 || this.#pollTimer !== undefined) return;
    const pauseMs = Math.max(POLL_MS_MIN, this.#polled.size * POLL_MS_PER_PROCESS);
    this.#pollTimer = setTimeout(() => {
      this.#pollTimer = undefined;
      for (const [key, process] of this.#polled) if (isProcessGone(process)) this.#onExit(key);
      this.#schedulePoll();
    }, pauseMs).unref();
  }

  #onExit(key: string): void {
    const listeners = this.#watched.get(key)?.listeners ?? [];
    this.#watched.delete(key);
    this.#polled.delete(key);
    for (const listener of listeners) listener();
  }
}

/** Resolves when the parent has reaped a process that has exited, or after `REAP_WAIT_MS_MAX`. */
export async function whenProcessReaped({ pid }: ProcessId): Promise<void> {
  const until = monotonicNow() + REAP_WAIT_MS_MAX;
  let pauseMs = REAP_POLL_FIRST_MS;
  while (existsSync(`/proc/${pid}`) && monotonicNow() < until) {
    await sleep(pauseMs, undefined, { ref: false });
    pauseMs = Math.min(REAP_POLL_MAX_MS, pauseMs * 2);
  }
}

/** Starts a watcher that does not keep this process alive. Returns undefined if no process can be created. */
function spawnWatcher(
  [program = '', ...args]: readonly string[],
  onLine: (line: string) => void,
): ChildProcess | undefined {
  let watcher: ChildProcess;
  try {
    const options = { cwd: '/', env: {}, detached: true };
    watcher = spawn(program, args, { ...options, stdio: ['pipe', 'pipe', 'ignore'] });
  } catch {
    return undefined;
  }
  watcher.unref();
  const { stdin, stdout } = watcher;
  // The streams are missing if the daemon has no free file descriptor. An error event then follows.
  if (stdin instanceof Socket) stdin.unref().on('error', () => undefined);
  if (stdout instanceof Socket) createInterface({ input: stdout.unref() }).on('line', onLine);
  return watcher;
}

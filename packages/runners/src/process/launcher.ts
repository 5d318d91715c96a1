/**
 * Manages the helper process that spawns agents. If the daemon forked agents itself, all of its threads would stall
 * while the kernel copied its page tables for each new process.
 */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { assert, note, type Note } from '@holdfast/base';
import { installedFolder } from '@holdfast/base/installation';
import {
  type LaunchedAgentEnd,
  launcherEnvironmentWords,
  LauncherFrames,
  launcherRequest,
  readLaunchedAgentEnd,
  withoutNul,
} from './launcher-protocol.ts';
import { AGENT_RUN_MARK, killProcesses } from './process-tree.ts';
import { spawnUnprotected } from './protection.ts';

/** The launcher's interpreter. If it is missing or does not work, the daemon spawns agents itself. */
const AGENT_LAUNCHER_PYTHON = '/usr/bin/python3';

type LaunchedEnvironment = Readonly<Record<string, string | undefined>>;

export type LaunchedAgent = {
  readonly path: string;
  readonly args: readonly string[];
  /** Environment variables shared by many agents. They are serialized only once per object. */
  readonly commonEnv?: LaunchedEnvironment | undefined;
  readonly env: LaunchedEnvironment;
  readonly directory: string;
  /** The user to run as, or undefined for the daemon's own user. */
  readonly user: { readonly uid: number; readonly gid: number } | undefined;
};

type Run = {
  /** Called with the result, or with undefined if the launcher exited before the agent. */
  readonly onEnd: (end: LaunchedAgentEnd | undefined) => void;
  readonly onProcess: ((pid: number | undefined) => void)[];
};

type Process = ChildProcessByStdio<Writable, Readable, null>;

/**
 * Returns the launcher's mark. It can be derived from the mark of any agent, because all marks of one daemon start
 * with the same UUID.
 */
export function agentLauncherMark(mark: string): string {
  return `${mark.slice(0, '00000000-0000-0000-0000-000000000000'.length)}-launcher`;
}

export class AgentLauncher {
  readonly #mark: string;
  readonly #log: (note: Note) => void;
  readonly #python: string;
  readonly #runs = new Map<number, Run>();
  readonly #frames = new LauncherFrames((frame) => {
    this.#onFrame(frame);
  });
  #common: { readonly env: LaunchedEnvironment; readonly text: string } | undefined;
  #process: Process | undefined;
  #lastRun = 0;
  #hasRunAnAgent = false;
  #isUsable: boolean;

  /** `mark` is the mark of any agent of this daemon. */
  constructor(mark: string, log: (note: Note) => void, python = AGENT_LAUNCHER_PYTHON) {
    this.#mark = agentLauncherMark(mark);
    this.#log = log;
    this.#python = python;
    this.#isUsable = existsSync(python);
  }

  get isUsable(): boolean {
    return this.#isUsable;
  }

  /** Starts an agent and returns the run number, for use with `processOf`. */
  start(agent: LaunchedAgent, onEnd: Run['onEnd']): number {
    this.#lastRun = (this.#lastRun % (2 ** 32 - 1)) + 1;
    const process = (this.#process ??= spawnUnprotected(() => this.#spawn()));
    if (this.#runs.size === 0) hold(process);
    this.#runs.set(this.#lastRun, { onEnd, onProcess: [] });
    process.stdin.write(launcherRequest('S', this.#lastRun, this.#wordsOf(agent).join('\0')));
    return this.#lastRun;
  }

  #wordsOf(agent: LaunchedAgent): readonly string[] {
    const { path, args, directory, user } = agent;
    const place = [directory, user?.uid ?? '', user?.gid ?? ''];
    const words = [...place, args.length + 1, path, ...args].map(withoutNul);
    return [...words, ...this.#environmentOf(agent)];
  }

  /** Returns the environment entries. If a name occurs twice, the last value wins. */
  #environmentOf({ commonEnv, env }: LaunchedAgent): readonly string[] {
    if (commonEnv === undefined) return launcherEnvironmentWords(env);
    if (this.#common?.env !== commonEnv)
      this.#common = { env: commonEnv, text: launcherEnvironmentWords(commonEnv).join('\0') };
    const { text } = this.#common;
    return [...(text === '' ? [] : [text]), ...launcherEnvironmentWords(env)];
  }

  /** Returns the PID of a run, or undefined if it has exited. */
  processOf(run: number): Promise<number | undefined> {
    return new Promise((resolve) => {
      const found = this.#runs.get(run);
      if (found === undefined || this.#process === undefined) {
        resolve(undefined);
        return;
      }
      found.onProcess.push(resolve);
      this.#process.stdin.write(launcherRequest('P', run, ''));
    });
  }

  /** Shuts down the launcher. Running agents are killed without reporting their results. */
  close(): void {
    const process = this.#process;
    const isBusy = this.#runs.size > 0;
    const waiting = [...this.#runs.values()].flatMap(({ onProcess }) => onProcess);
    this.#isUsable = false;
    this.#process = undefined;
    this.#runs.clear();
    if (process === undefined) return;
    release(process);
    if (isBusy && process.pid !== undefined)
      killProcesses({ marks: new Set([this.#mark]), roots: [process.pid] });
    process.stdin.end();
    // Let pending kills continue. They use the mark to find processes that are no longer descendants of the launcher.
    for (const resolve of waiting) resolve(undefined);
  }

  #spawn(): Process {
    assert(this.#isUsable, 'the caller has checked that the launcher is usable');
    const path = join(installedFolder('libexec'), 'agent-launcher.py');
    const started: Process = spawn(this.#python, ['-I', '-S', path], {
      cwd: '/',
      env: { [AGENT_RUN_MARK]: this.#mark },
      stdio: ['pipe', 'pipe', 'ignore'],
      detached: true,
    });
    started.stdin.on('error', () => undefined);
    started.stdout.on('data', (bytes: Buffer) => {
      this.#frames.take(bytes);
    });
    started.once('error', () => {
      this.#onLauncherExit(started);
    });
    started.once('close', () => {
      this.#onLauncherExit(started);
    });
    return started;
  }

  /**
   * Handles an unexpected exit of the launcher. A new launcher is started for the next agent, unless the old one never
   * ran an agent successfully.
   */
  #onLauncherExit(process: Process): void {
    if (this.#process !== process) return;
    this.#process = undefined;
    this.#frames.clear();
    if (!this.#hasRunAnAgent) this.#disable();
    const runs = [...this.#runs.values()];
    this.#runs.clear();
    for (const { onEnd, onProcess } of runs) {
      for (const resolve of onProcess) resolve(undefined);
      onEnd(undefined);
    }
  }

  #disable(): void {
    this.#isUsable = false;
    const text = `${this.#python} could not run the agent launcher; holdfastd will start agents directly, which uses more CPU`;
    this.#log(note('warning', 'agent-launcher', text));
  }

  #onFrame(frame: Buffer): void {
    const kind = frame.toString('latin1', 0, 1);
    const id = frame.readUInt32BE(1);
    const run = this.#runs.get(id);
    if (run === undefined) return;
    if (kind === 'P') {
      const pid = frame.readUInt32BE(5);
      run.onProcess.shift()?.(pid === 0 ? undefined : pid);
    } else {
      this.#hasRunAnAgent = true;
      this.#forget(id);
      for (const resolve of run.onProcess) resolve(undefined);
      run.onEnd(readLaunchedAgentEnd(frame));
    }
  }

  #forget(id: number): void {
    this.#runs.delete(id);
    if (this.#runs.size === 0 && this.#process !== undefined) release(this.#process);
  }
}

/** Keeps this process alive while an agent is running. An idle launcher does not prevent this process from exiting. */
function hold(process: Process): void {
  process.ref();
  for (const stream of [process.stdin, process.stdout]) if (stream instanceof Socket) stream.ref();
}

function release(process: Process): void {
  process.unref();
  for (const stream of [process.stdin, process.stdout])
    if (stream instanceof Socket) stream.unref();
}

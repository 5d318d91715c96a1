/**
 * Runs the heuristics of a quorum device. All commands run concurrently, and all must exit with status 0 before the
 * timeout (T7.27).
 */
import { randomUUID } from 'node:crypto';
import { formatDuration, type Milliseconds, timerDelayMs } from '@holdfast/base';
import { type AgentChild, type ChildEnd, startChild } from './process/child.ts';
import { agentEnvironment } from './ocf/environment.ts';
import type { AgentRunJournal } from './journal/operation-journal.ts';
import type { AgentRunnerTools } from './types.ts';

/**
 * Maximum number of heuristics processes. Killed processes can linger, for example in a read from a dead disk, and
 * must not pile up.
 */
const PROCESSES_MAX = 160;

/** Maximum length of the output quoted from a failed command. */
const WORDS_MAX = 200;

type Command = { readonly name: string; readonly words: readonly string[] };

export type HeuristicsRun = {
  readonly commands: readonly Command[];
  readonly timeoutMs: Milliseconds;
};

/** `failure` describes the first command that failed, or is undefined if all passed. */
type OnEnd = (failure: string | undefined) => void;

type Tools = AgentRunnerTools & { readonly journal: AgentRunJournal };

export class HeuristicsRunner {
  readonly #tools: Tools;
  #processes = 0;
  /** The commands of the current run that have not exited, by name. */
  #pending = new Map<string, AgentChild>();
  #timer: NodeJS.Timeout | undefined;

  constructor(tools: Tools) {
    this.#tools = tools;
  }

  /**
   * Starts a run and cancels the previous one. `onEnd` is called at most once and does not wait for killed commands
   * to exit.
   */
  readonly run = ({ commands, timeoutMs }: HeuristicsRun, onEnd: OnEnd): void => {
    this.cancel();
    const pending = this.#pending;
    const end: OnEnd = (failure) => {
      this.cancel();
      onEnd(failure);
    };
    if (this.#processes + commands.length > PROCESSES_MAX) {
      this.#timer = setTimeout(end, 0, `${this.#processes} killed commands have not exited yet`);
      return;
    }
    for (const command of commands) {
      const child = this.#start(command, (failure) => {
        if (pending !== this.#pending) return;
        pending.delete(command.name);
        if (failure !== undefined || pending.size === 0) end(failure);
      });
      pending.set(command.name, child);
    }
    this.#timer = setTimeout(() => {
      end(`${[...pending.keys()].join(', ')} did not finish within ${formatDuration(timeoutMs)}`);
    }, timerDelayMs(timeoutMs));
  };

  /** Kills the running commands and all processes that they started, without reporting a result. */
  readonly cancel = (): void => {
    clearTimeout(this.#timer);
    for (const child of this.#pending.values()) child.kill();
    this.#pending = new Map();
  };

  #start({ name, words: [path = '', ...args] }: Command, onEnd: OnEnd): AgentChild {
    const { journal, childOptions: options } = this.#tools;
    const mark = `${randomUUID()}-heuristics`;
    const env = agentEnvironment(this.#tools);
    const finish: OnEnd = (failure) => {
      this.#processes -= 1;
      journal.endRun(mark);
      onEnd(failure === undefined ? undefined : `${name} ${failure}`);
    };
    journal.beginRun(mark, 'heuristics', name);
    this.#processes += 1;
    try {
      const command = { path, args, env, options, mark, leadsGroup: true };
      return startChild(command, (ended) => {
        finish(failureOf(ended, path));
      });
    } catch (cause) {
      // Node throws some errors synchronously, such as for a path with a component that is not a directory.
      const errno = cause instanceof Error && 'code' in cause ? String(cause.code) : 'unknown';
      setImmediate(finish, notStarted(path, errno));
      return { kill: () => undefined };
    }
  }
}

function failureOf({ how, stdout, stderr }: ChildEnd, path: string): string | undefined {
  switch (how.kind) {
    case 'exited': {
      if (how.code === 0) return undefined;
      const last = (stderr.trim() || stdout.trim()).split('\n').at(-1) ?? '';
      return `exited with status ${how.code}${last === '' ? '' : ` (${last.slice(0, WORDS_MAX)})`}`;
    }
    case 'killed':
      return 'was killed';
    case 'signalled':
      return `was terminated by ${how.signal}`;
    case 'not-started':
      return notStarted(path, how.errno);
  }
}

function notStarted(path: string, errno: string): string {
  const reasons: Readonly<Record<string, string>> = {
    ENOENT: 'does not exist',
    ENOTDIR: 'does not exist',
    EACCES: 'is not executable',
  };
  return `cannot be started: ${path} ${reasons[errno] ?? `failed with ${errno}`}`;
}

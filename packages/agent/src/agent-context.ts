/** What an action can use from outside. The runner gives it, to a plugin and to an executable alike. */
import type { Result, LogSeverity } from '@holdfast/base';

export type RunOptions = {
  readonly directory?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** In ms; the command is killed then. Without one, the operation's own timeout is the limit. */
  readonly timeoutMs?: number;
};

/** A command that ended. `failure` says why it could not be started or was not let finish. */
export type Ran = {
  readonly code: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
  readonly failure: string | undefined;
};

/** Why a command failed, in a few words: the last line that it said, or how it ended. */
export function describeFailedCommand({ code, stdout, stderr, failure }: Ran): string {
  const said = (stderr.trim() || stdout.trim()).split('\n').at(-1) ?? '';
  return failure ?? (said === '' ? `exit code ${code ?? '?'}` : said);
}

export type LaunchOptions = {
  readonly directory?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly uid?: number;
  readonly gid?: number;
};

/** One process as the kernel sees it. `startTime` in clock ticks since boot: with the pid, never reused. */
export type ProcessInfo = {
  readonly pid: number;
  readonly startTime: string;
  /** Dead, but not yet collected by its parent. */
  readonly isZombie: boolean;
};

/** Read-only access to the operating system. A path that cannot be read gives undefined or an empty list. */
export type HostSystem = {
  /** The process that runs the agent. */
  readonly pid: number;
  /** These three are synchronous: use them only for /proc and /sys. */
  readonly read: (path: string) => string | undefined;
  readonly list: (path: string) => readonly string[];
  readonly readLink: (path: string) => string | undefined;
  readonly realPath: (path: string) => Promise<string | undefined>;
  readonly stat: (path: string) => Promise<{ size: number; mtimeMs: number } | undefined>;
};

export type AgentContext = {
  /** Runs a command to its end. No shell: the words are the arguments. */
  readonly run: (command: readonly string[], options?: RunOptions) => Promise<Ran>;
  /** Starts a process that outlives the operation; answers with its pid. */
  readonly launch: (
    command: readonly string[],
    options?: LaunchOptions,
  ) => Promise<Result<number, string>>;
  readonly files: {
    /** Undefined where there is no such file; rejects on any other trouble. */
    readonly read: (path: string) => Promise<string | undefined>;
    /** Whole or not at all; makes the folders above it. */
    readonly write: (path: string, text: string) => Promise<void>;
    /** No complaint where there is nothing to remove. */
    readonly remove: (path: string) => Promise<void>;
  };
  readonly processes: {
    /** Undefined where there is no such process. */
    readonly info: (pid: number) => Promise<ProcessInfo | undefined>;
    /** False where there is no such process any more; rejects where it is not ours to signal. */
    readonly signal: (pid: number, signal: string) => Promise<boolean>;
  };
  /** Absent in a test host and in a hand-made context. */
  readonly system?: HostSystem;
  readonly sleep: (ms: number) => Promise<void>;
  /** Wall clock, ms since 1970. It may be set at any moment: for lengths of time there is `monotonicNow`. */
  readonly now: () => number;
  /**
   * Ms since this machine was started, suspended or not; the same for all processes on it. Agents always
   * find it in their context; only a world made by hand may lack it.
   */
  readonly monotonicNow?: () => number;
  /** Aborted when the operation is cancelled: for `fetch`, and whatever else of Node waits. As with `monotonicNow`. */
  readonly signal?: AbortSignal;
  readonly log: (severity: LogSeverity, text: string) => void;
  /** Where run-time state may be kept; it is empty after a boot. */
  readonly stateFolder: string;
  /** The directory from which `crm resource log` reads. Outside a Holdfast daemon it may be absent. */
  readonly logDirectory?: string;
  /**
   * Runs the resource's monitor as soon as this process exits, instead of at its next interval. Call it in every
   * monitor: a monitor, stop or demote forgets the processes watched before. Only plugins in a Holdfast daemon have it.
   */
  readonly watchProcess?: (pid: number) => void;
};

/** A world as actions get it. */
export type TimedAgentContext = AgentContext & {
  readonly monotonicNow: () => number;
  readonly signal: AbortSignal;
};

/** One that was made without a monotonic clock has only one clock; one without a signal is never cancelled. */
export function withMonotonicClock(world: AgentContext): TimedAgentContext {
  return {
    ...world,
    monotonicNow: world.monotonicNow ?? world.now,
    signal: world.signal ?? new AbortController().signal,
  };
}

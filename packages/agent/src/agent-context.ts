/** The interface through which an action accesses the host. The runner provides it to both plugins and executables. */
import { type LogSeverity, maskSecretsInMessage, type Result, SECRET_MASK } from '@holdfast/base';

export type RunOptions = {
  readonly directory?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Timeout in milliseconds, after which the command is killed. By default only the operation's timeout applies. */
  readonly timeoutMs?: number;
  /** Return at `timeoutMs` even if the command cannot be killed, because it waits for a disk. It may still take effect. */
  readonly abandonsOnTimeout?: boolean;
  /** Run the command in a process group of its own, so that a timeout or a cancellation also kills its children. */
  readonly killsChildren?: boolean;
};

/** The result of a command. `failure` explains why it could not be started or was killed. */
export type Ran = {
  /** Set if the program could not be started at all. */
  readonly isUnstarted?: true;
  readonly code: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
  readonly failure: string | undefined;
  /** Set if the command could not be started for lack of descriptors, memory or processes. */
  readonly isOwnLimit?: true;
};

/** Returns a short reason for a command's failure: the last line of its output, or how it ended. */
export function describeFailedCommand({ code, stdout, stderr, failure }: Ran): string {
  const lines = maskSecretsInMessage(stderr.trim() || stdout.trim()).split('\n');
  // If the last line only quotes the input, the explanation precedes it.
  const said = lines.slice(lines.at(-1) === SECRET_MASK ? -3 : -1).join(' ');
  return failure ?? (said === '' ? `exit code ${code ?? '?'}` : said);
}

export type LaunchOptions = {
  readonly directory?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly uid?: number;
  readonly gid?: number;
};

/**
 * A process as reported by the kernel. `startTime` is in clock ticks since boot. Together with the PID, it identifies
 * the process uniquely.
 */
export type ProcessInfo = {
  readonly pid: number;
  readonly startTime: string;
  /** Whether the process has exited but has not yet been reaped by its parent. */
  readonly isZombie: boolean;
};

/**
 * Read-only access to the operating system. A path that cannot be read gives undefined or an empty list, except that
 * the synchronous methods throw if this process lacks descriptors or memory.
 */
export type HostSystem = {
  /** The PID of the process that runs the agent. */
  readonly pid: number;
  /** `read`, `list` and `readLink` are synchronous. Use them only for /proc and /sys. */
  readonly read: (path: string) => string | undefined;
  readonly list: (path: string) => readonly string[];
  readonly readLink: (path: string) => string | undefined;
  readonly realPath: (path: string) => Promise<string | undefined>;
  readonly stat: (path: string) => Promise<{ size: number; mtimeMs: number } | undefined>;
};

export type AgentContext = {
  /** Runs a command and waits for it to exit. The arguments are passed directly, without a shell. */
  readonly run: (command: readonly string[], options?: RunOptions) => Promise<Ran>;
  /** Starts a process that outlives the operation, and returns its PID. */
  readonly launch: (
    command: readonly string[],
    options?: LaunchOptions,
  ) => Promise<Result<number, string>>;
  readonly files: {
    /** Returns the file's contents, or undefined if it does not exist. Rejects on any other error. */
    readonly read: (path: string) => Promise<string | undefined>;
    /** Writes the file atomically and creates its parent directories. */
    readonly write: (path: string, text: string) => Promise<void>;
    /** Removes the file. Succeeds if it does not exist. */
    readonly remove: (path: string) => Promise<void>;
  };
  readonly processes: {
    /** Returns information about a process, or undefined if it does not exist. */
    readonly info: (pid: number) => Promise<ProcessInfo | undefined>;
    /** Sends a signal. Returns false if the process no longer exists, and rejects if permission is denied. */
    readonly signal: (pid: number, signal: string) => Promise<boolean>;
  };
  /** Absent in a test host and in a manually constructed context. */
  readonly system?: HostSystem;
  readonly sleep: (ms: number) => Promise<void>;
  /**
   * Returns the wall clock time in milliseconds since 1970. The clock can be stepped at any time, so use
   * `monotonicNow` to measure durations.
   */
  readonly now: () => number;
  /**
   * Returns the milliseconds since boot, including time spent suspended. All processes on the host share this clock.
   * It is always present in an agent's context; only a manually constructed context may lack it.
   */
  readonly monotonicNow?: () => number;
  /**
   * Aborted when the operation is canceled. Pass it to `fetch` and other Node.js APIs that wait. Like `monotonicNow`,
   * it is always present in an agent's context.
   */
  readonly signal?: AbortSignal;
  readonly log: (severity: LogSeverity, text: string) => void;
  /** The directory for runtime state. It is empty after a boot. */
  readonly stateFolder: string;
  /** The directory for facts about fence devices that must survive a boot. Absent if there is no node. */
  readonly deviceDirectory?: string;
  /** The directory from which `crm resource log` reads. Outside a Holdfast daemon it may be absent. */
  readonly logDirectory?: string;
  /**
   * Runs the resource's monitor as soon as this process exits, instead of at the next interval. Call this in every
   * monitor, because each monitor, stop or demote clears the list of watched processes. Available only to plugins that
   * run in a Holdfast daemon.
   */
  readonly watchProcess?: (pid: number) => void;
};

/** The context that actions receive, which always has a monotonic clock and an abort signal. */
export type TimedAgentContext = AgentContext & {
  readonly monotonicNow: () => number;
  readonly signal: AbortSignal;
};

/**
 * Fills in the optional parts of a context. The monotonic clock defaults to the wall clock, and the default signal is
 * never aborted.
 */
export function withMonotonicClock(world: AgentContext): TimedAgentContext {
  return {
    ...world,
    monotonicNow: world.monotonicNow ?? world.now,
    signal: world.signal ?? new AbortController().signal,
  };
}

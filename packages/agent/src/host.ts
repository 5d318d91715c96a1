/**
 * Builds the agent context on Node.js. The Node.js APIs are passed in instead of imported, so that executables and
 * the runner's worker build the same context from the same code.
 */
import {
  fail,
  hasErrorCode,
  isOwnLimitError,
  type LogSeverity,
  ok,
  parseProcessStat,
  type Result,
  timerDelayMs,
} from '@holdfast/base';
import type {
  HostSystem,
  LaunchOptions,
  ProcessInfo,
  Ran,
  RunOptions,
  AgentContext,
} from './agent-context.ts';

/** Maximum amount of command output to keep. The rest is read and discarded. */
const OUTPUT_MAX = 1024 * 1024;

/**
 * How long to wait for a command's pipes to close after it exits. A child process that keeps them open cannot delay
 * the result beyond this limit.
 */
const PIPES_MS = 50;

type Stream = {
  setEncoding(encoding: 'utf8'): unknown;
  on(event: 'data', listener: (text: string) => void): unknown;
  destroy(): unknown;
};

type Child = {
  readonly pid?: number | undefined;
  readonly stdout: Stream | null;
  readonly stderr: Stream | null;
  once(event: 'exit', listener: (code: number | null, signal: string | null) => void): unknown;
  once(event: 'error', listener: (cause: Error) => void): unknown;
  once(event: 'close' | 'spawn', listener: () => void): unknown;
  kill(signal: 'SIGKILL'): boolean;
  unref(): void;
};

type SpawnOptions = {
  readonly cwd?: string | undefined;
  readonly env: NodeJS.ProcessEnv;
  readonly stdio: 'ignore' | ['ignore', 'pipe', 'pipe'];
  /** False unless `killsChildren` is set, so that the services of an agent stay in the node's process group. */
  readonly detached: boolean;
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
};

/** The Node.js APIs that agents need. */
export type Host = {
  readonly spawn: (command: string, args: string[], options: SpawnOptions) => Child;
  readonly fs: {
    readFile(path: string, encoding: 'utf8'): Promise<string>;
    writeFile(path: string, text: string): Promise<void>;
    rename(from: string, to: string): Promise<void>;
    rm(path: string, options: { readonly force: true }): Promise<void>;
    mkdir(path: string, options: { readonly recursive: true }): Promise<unknown>;
  };
  readonly system?: HostSystem;
  readonly kill: (pid: number, signal: string) => unknown;
  readonly setImmediate?: (callback: () => void) => unknown;
  readonly setTimeout: (callback: () => void, ms: number) => NodeJS.Timeout;
  readonly clearTimeout: (timer: NodeJS.Timeout) => void;
  readonly now: () => number;
  readonly monotonicNow?: () => number;
};

export type AgentContextOptions = {
  /** The environment of every started process, which includes the operation's tag. */
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stateFolder: string;
  /** The node's root directory. The default is `HOLDFAST_ROOT` in `env`. */
  readonly root?: string;
  readonly log: (severity: LogSeverity, text: string) => void;
  /** Aborted when the operation is canceled. Its commands are then killed, and all waits and sleeps end immediately. */
  readonly signal?: AbortSignal;
};

export function hostAgentContext(host: Host, options: AgentContextOptions): AgentContext {
  const root = (options.root ?? options.env['HOLDFAST_ROOT'])?.replace(/\/$/, '');
  return {
    run: (command, more = {}) => run(host, options, command, more),
    launch: (command, more = {}) => launch(host, options, command, more),
    files: {
      read: (path) => unlessMissing(host.fs.readFile(path, 'utf8')),
      write: (path, text) => write(host, path, text),
      remove: (path) => host.fs.rm(path, { force: true }),
    },
    processes: {
      info: (pid) => info(host, pid),
      signal: (pid, signal) => Promise.resolve(sendSignal(host, pid, signal)),
    },
    ...(host.system === undefined ? {} : { system: host.system }),
    sleep: (ms) => sleep(host, options, ms),
    now: host.now,
    monotonicNow: host.monotonicNow ?? host.now,
    ...(options.signal === undefined ? {} : { signal: options.signal }),
    log: options.log,
    stateFolder: options.stateFolder,
    ...(root === undefined ? {} : { deviceDirectory: `${root}/var/lib/holdfast-devices` }),
  };
}

function run(
  host: Host,
  { env, signal }: AgentContextOptions,
  [program = '', ...args]: readonly string[],
  options: RunOptions,
): Promise<Ran> {
  return new Promise((resolve) => {
    const child = host.spawn(program, args, {
      cwd: options.directory,
      env: { ...env, ...options.env },
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: options.killsChildren === true,
    });
    const stdout = collect(child.stdout);
    const stderr = collect(child.stderr);
    let failure: string | undefined;
    const { timeoutMs } = options;
    const timer =
      timeoutMs === undefined
        ? undefined
        : host.setTimeout(() => {
            failure = `${program} did not finish within ${timeoutMs} ms`;
            kill(host, child, options);
            if (options.abandonsOnTimeout !== true) return;
            child.unref();
            end(undefined);
          }, timerDelayMs(timeoutMs));
    const end = (code: number | undefined, cause?: Error): void => {
      if (timer !== undefined) host.clearTimeout(timer);
      signal?.removeEventListener('abort', cancel);
      child.stdout?.destroy();
      child.stderr?.destroy();
      const ran = { code, stdout: stdout(), stderr: stderr(), failure };
      const limit = isOwnLimitError(cause) && ({ isOwnLimit: true } as const);
      resolve(child.pid === undefined ? { ...ran, isUnstarted: true, ...limit } : ran);
    };
    // Resolve without waiting for the process to exit, so that a command that hangs in the kernel cannot block the
    // caller.
    const cancel = (): void => {
      failure = `${program} was killed because its operation was canceled`;
      kill(host, child, options);
      end(undefined);
    };
    signal?.addEventListener('abort', cancel);
    child.once('error', (cause) => {
      failure ??= `${program} could not be started: ${describeSpawnError(cause)}`;
      end(undefined, cause);
    });
    child.once('exit', (code, endedBy) => {
      if (code === null) failure ??= `${program} was killed by ${endedBy ?? 'a signal'}`;
      const finish = (): void => {
        host.clearTimeout(pipesTimer);
        end(code ?? undefined);
      };
      const defer = host.setImmediate ?? ((act: () => void) => host.setTimeout(act, 0));
      // After a stall, timers run before the pipes are read, so the output needs one more turn of the event loop.
      const pipesTimer = host.setTimeout(() => defer(finish), PIPES_MS);
      child.once('close', finish);
    });
  });
}

function kill(host: Host, child: Child, { killsChildren }: RunOptions): void {
  try {
    if (killsChildren === true && child.pid !== undefined) host.kill(-child.pid, 'SIGKILL');
    else child.kill('SIGKILL');
  } catch {
    // The group has exited, or now belongs to another user. The caller is a timer, which has no way to report this.
  }
}

function describeSpawnError(cause: Error): string {
  if (hasErrorCode(cause, 'ENOENT')) return 'No such file or directory';
  return hasErrorCode(cause, 'EACCES') ? 'Permission denied' : cause.message;
}

function sleep(host: Host, { signal }: AgentContextOptions, ms: number): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      host.clearTimeout(timer);
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const timer = host.setTimeout(end, timerDelayMs(ms));
    signal?.addEventListener('abort', end);
  });
}

function collect(stream: Stream | null): () => string {
  let text = '';
  stream?.setEncoding('utf8');
  stream?.on('data', (more) => {
    if (text.length < OUTPUT_MAX) text += more;
  });
  return () => text;
}

function launch(
  host: Host,
  { env }: AgentContextOptions,
  [program = '', ...args]: readonly string[],
  options: LaunchOptions,
): Promise<Result<number, string>> {
  return new Promise((resolve) => {
    const child = host.spawn(program, args, {
      cwd: options.directory,
      env: { ...env, ...options.env },
      stdio: 'ignore',
      detached: false,
      uid: options.uid,
      gid: options.gid,
    });
    child.once('error', (cause) => {
      resolve(fail(cause.message));
    });
    child.once('spawn', () => {
      child.unref();
      resolve(child.pid === undefined ? fail('the process has no PID') : ok(child.pid));
    });
  });
}

async function write(host: Host, path: string, text: string): Promise<void> {
  const directory = path.slice(0, path.lastIndexOf('/'));
  if (directory !== '') await host.fs.mkdir(directory, { recursive: true });
  await host.fs.writeFile(`${path}.new`, text);
  await host.fs.rename(`${path}.new`, path);
}

async function info(host: Host, pid: number): Promise<ProcessInfo | undefined> {
  const stat = parseProcessStat(await unlessMissing(host.fs.readFile(`/proc/${pid}/stat`, 'utf8')));
  return stat && { pid, startTime: stat.startTime, isZombie: stat.hasExited };
}

function sendSignal(host: Host, pid: number, signal: string): boolean {
  try {
    host.kill(pid, signal);
    return true;
  } catch (cause) {
    if (hasErrorCode(cause, 'ESRCH')) return false;
    throw cause;
  }
}

async function unlessMissing(reading: Promise<string>): Promise<string | undefined> {
  try {
    return await reading;
  } catch (cause) {
    // Reading from /proc fails with ESRCH if the process exits during the read.
    if (hasErrorCode(cause, 'ENOENT') || hasErrorCode(cause, 'ESRCH')) return undefined;
    throw cause;
  }
}

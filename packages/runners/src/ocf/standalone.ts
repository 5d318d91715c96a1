/**
 * Runs OCF executables without a daemon, in the environment that a cluster would give them. All of the runner's files
 * are kept under one directory, and exit codes are returned unmodified.
 */
import { existsSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type AgentName,
  milliseconds,
  type Milliseconds,
  resourceId,
  wallClockNow,
  timerDelayMs,
} from '@holdfast/base';
import { type ChildEnd, type ChildOptions, startChild } from '../process/child.ts';
import { ocfOperationEnvironment, ocfScriptBaseEnvironment } from './environment.ts';
import { OutputPipes } from '../process/output-pipes.ts';
import {
  findStartedProcesses,
  type OwnedProcess,
  type ProcessId,
  processCommandLine,
  processOutputFiles,
  readProcess,
  readQuietly,
} from '../process/process-tree.ts';
import { removeRunTimeState } from './run-time-state.ts';
import { openAgentStateDirectory, openCoresDirectory } from './state-directory.ts';

export type StandaloneRun = {
  readonly path: string;
  readonly agent: AgentName;
  readonly resource: string;
  readonly task: string;
  readonly timeoutMs: Milliseconds;
  /** The parameters, including `CRM_meta_…`. If undefined, the agent gets only the base environment. */
  readonly parameters: Readonly<Record<string, string>> | undefined;
  /** The working directory. Defaults to a separate directory for each resource. */
  readonly directory?: string | undefined;
  /** The home directory. By default there is none, as in a cluster. */
  readonly home?: string | undefined;
};

export type StandaloneRunEnd = Pick<ChildEnd, 'stdout' | 'stderr' | 'execMs'> & {
  readonly how:
    | Exclude<ChildEnd['how'], { readonly kind: 'killed' }>
    | { readonly kind: 'timed-out' };
};

export type StandaloneRunner = {
  /** Runs an agent. On timeout, the agent and all processes that it started are killed. */
  readonly run: (run: StandaloneRun) => Promise<StandaloneRunEnd>;
  /** Returns the running processes that the agent started for a resource. */
  readonly processesOf: (resource: string) => readonly StandaloneProcess[];
  /**
   * Signals a resource's processes. SIGSTOP simulates a hung service, so it stops only the top-level processes and
   * leaves their children running.
   */
  readonly signal: (resource: string, signal: NodeJS.Signals) => Promise<void>;
  /** Removes the resource's run-time state, as a reboot would. `processes` are the resource's former processes. */
  readonly forgetState: (resource: string, processes: readonly ProcessId[]) => void;
};

export type StandaloneProcess = OwnedProcess & {
  readonly command: string;
  /**
   * Whether the process still holds the output pipes of the call that started it. Nothing reads from those pipes any
   * longer.
   */
  readonly hasCallOutput: boolean;
};

/**
 * The environment that a service manager gives a daemon. Agents get no home directory and no user-specific programs,
 * except for the Node binary that is running this program.
 */
export const DAEMON_ENVIRONMENT = {
  PATH: `/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:${dirname(process.execPath)}`,
  LANG: process.env['LANG'],
};

const RESOURCE = 'OCF_RESOURCE_INSTANCE';
/** Many agents write their PID files here, regardless of the state directory that they are given. */
const RUN_DIRECTORY = '/run';

/**
 * How long to wait for killed processes to disappear, in milliseconds. Zombies count until init has reaped them,
 * because agents that check with `kill -0` cannot distinguish them from live processes.
 */
const GONE_MS_MAX = 5000;
const LOOK_EVERY_MS = 10;

export function createStandaloneRunner(root: string, toolFolder: string): StandaloneRunner {
  const stateFolder = openAgentStateDirectory(root);
  // Use a fresh object, because it is the cache key for the environment derived from it.
  const host = { root, stateFolder, toolFolder, hostEnvironment: { ...DAEMON_ENVIRONMENT } };
  const pipeDirectory = join(root, 'run/holdfast/pipes');
  const pipes = new OutputPipes(pipeDirectory);
  const cores = openCoresDirectory(root);
  /** Each resource has its own working directory. Any process in that directory was started by the resource's agent. */
  const directoryOf = (resource: string): string => join(cores, resource);
  const owners: PidFileOwners = new Map();
  let runs = 0;
  const processesOf: StandaloneRunner['processesOf'] = (resource) => {
    const existing = [stateFolder, RUN_DIRECTORY].filter((path) => existsSync(path));
    const sought = { variable: RESOURCE, value: resource, directory: directoryOf(resource) };
    const found = [
      ...findStartedProcesses(sought),
      ...existing.flatMap((path) => findWrittenProcesses(path, resource, owners)),
    ];
    const byPid = new Map(found.map((each) => [each.pid, each]));
    return [...byPid.values()].map((each) => ({
      ...each,
      command: processCommandLine(each.pid),
      hasCallOutput: processOutputFiles(each.pid).some((path) => path.startsWith(pipeDirectory)),
    }));
  };
  return {
    run: (run) => {
      runs += 1;
      const mark = `${root}-${runs}`;
      const home = run.home === undefined ? {} : { HOME: run.home };
      const env = { ...ocfScriptBaseEnvironment(host), ...home, ...operationEnvironment(run) };
      const directory = run.directory ?? directoryOf(run.resource);
      mkdirSync(directory, { recursive: true });
      const options: ChildOptions = { directory, pipes, onSpawned: () => undefined };
      return runWithTimeout({ run, mark, env, options });
    },
    processesOf,
    signal: async (resource, signal) => {
      // To simulate a hung service, stop the service's own first process rather than its keeper.
      const all = processesOf(resource).filter(
        ({ command }) => signal !== 'SIGSTOP' || !command.endsWith(' holdfast-service-keeper'),
      );
      const isChild = ({ parent }: OwnedProcess): boolean => all.some(({ pid }) => pid === parent);
      const sent = signal === 'SIGSTOP' ? all.filter((each) => !isChild(each)) : all;
      for (const { pid } of sent) sendSignal(pid, signal);
      if (signal !== 'SIGKILL') return;
      const until = performance.now() + GONE_MS_MAX;
      while (performance.now() < until && sent.some(({ pid }) => existsSync(`/proc/${pid}`)))
        await sleep(LOOK_EVERY_MS);
    },
    forgetState: (resource, processes) => {
      for (const name of readdirSync(stateFolder))
        rmSync(join(stateFolder, name), { recursive: true, force: true });
      const pids = processes.map(({ pid }) => pid);
      removeRunTimeState({
        ...{ directory: RUN_DIRECTORY, pids, sinceMs: wallClockNow() - performance.now() },
        isNamed: (name) => isNamedAfter(name, resource),
      });
    },
  };
}

function isNamedAfter(name: string, resource: string): boolean {
  return new RegExp(`${resource}(?![\\w-])`).test(name);
}

/**
 * For each PID file, the start time of the process that it named when it was first read, or undefined if that process
 * had already exited.
 */
type PidFileOwners = Map<string, string | undefined>;

/**
 * Finds services that run with a different environment, for example through `su -`. Uses the PID that the agent wrote
 * to a file named after the resource. Ignores processes that are older than this program or that reused the PID later.
 */
function findWrittenProcesses(
  directory: string,
  resource: string,
  owners: PidFileOwners,
): readonly OwnedProcess[] {
  const oldest = Number(readProcess(process.pid)?.startTime);
  const files = readdirSync(directory, { withFileTypes: true }).filter(
    (entry) => entry.isFile() && isNamedAfter(entry.name, resource),
  );
  return files.flatMap(({ name }) => {
    const path = join(directory, name);
    const [, pid] = /^\s*(\d{1,10})\b/.exec(readQuietly(path) ?? '') ?? [];
    if (pid === undefined) return [];
    const found = readProcess(Number(pid));
    const key = `${path} ${pid} ${statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0}`;
    if (!owners.has(key)) owners.set(key, found?.startTime);
    const isOwner = found !== undefined && found.startTime === owners.get(key);
    return isOwner && Number(found.startTime) >= oldest ? [found] : [];
  });
}

function operationEnvironment(run: StandaloneRun): Readonly<Record<string, string | undefined>> {
  const { agent, parameters, resource, task, timeoutMs } = run;
  if (parameters === undefined) return {};
  return ocfOperationEnvironment({
    ...{ agent, parameters, task, timeoutMs, resource: resourceId(resource) },
    ...{ intervalMs: milliseconds(0), startDelayMs: milliseconds(0), userData: '' },
  });
}

type Started = {
  readonly run: StandaloneRun;
  readonly mark: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly options: ChildOptions;
};

function runWithTimeout({ run, mark, env, options }: Started): Promise<StandaloneRunEnd> {
  const { path, task, timeoutMs } = run;
  return new Promise((resolve) => {
    const command = { path, args: [task], env, options, mark, leadsGroup: true };
    const child = startChild(command, ({ how, stdout, stderr, execMs }) => {
      clearTimeout(timer);
      const isLate = how.kind === 'killed';
      resolve({ stdout, stderr, execMs, how: isLate ? { kind: 'timed-out' } : how });
    });
    const timer = setTimeout(child.kill, timerDelayMs(timeoutMs));
  });
}

function sendSignal(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The process has just exited.
  }
}

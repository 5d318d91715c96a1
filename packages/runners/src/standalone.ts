/**
 * Runs OCF executables without a daemon: in the environment that a cluster gives them, with everything the
 * runner leaves behind below one folder, and with their exit codes as they are.
 */
import { existsSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  type AgentName,
  milliseconds,
  type Milliseconds,
  resourceId,
  wallClockNow,
} from '@holdfast/base';
import {
  type AgentRunnerChildEnd,
  type AgentRunnerChildOptions,
  startAgentRunnerChild,
} from './child.ts';
import { ocfOperationEnvironment, ocfScriptBaseEnvironment } from './environment.ts';
import { OutputPipes } from './output-pipes.ts';
import {
  findStartedProcesses,
  type OwnedProcess,
  type ProcessId,
  processCommandLine,
  processOutputFiles,
  readProcess,
  readQuietly,
} from './process-tree.ts';
import { removeRunTimeState } from './run-time-state.ts';
import { openAgentStateFolder, openRunnerCoresFolder } from './state-folder.ts';

export type StandaloneRun = {
  readonly path: string;
  readonly agent: AgentName;
  readonly resource: string;
  readonly task: string;
  readonly timeoutMs: Milliseconds;
  /** With `CRM_meta_…`; undefined: nothing but what every agent gets. */
  readonly parameters: Readonly<Record<string, string>> | undefined;
  /** Absent: one for each resource. */
  readonly directory?: string | undefined;
  /** Absent: none, as from a cluster. */
  readonly home?: string | undefined;
};

export type StandaloneRunEnd = Pick<AgentRunnerChildEnd, 'stdout' | 'stderr' | 'execMs'> & {
  readonly how:
    | Exclude<AgentRunnerChildEnd['how'], { readonly kind: 'killed' }>
    | { readonly kind: 'timed-out' };
};

export type StandaloneRunner = {
  /** An agent that takes too long is killed, with everything it has started. */
  readonly run: (run: StandaloneRun) => Promise<StandaloneRunEnd>;
  /** What the agent has started for a resource, and still runs. */
  readonly processesOf: (resource: string) => readonly StandaloneProcess[];
  /** SIGSTOP is for a service that hangs: what its first process has started goes on. */
  readonly signal: (resource: string, signal: NodeJS.Signals) => Promise<void>;
  /** Removes what a boot would remove: the run-time state of the resource, whose processes were these. */
  readonly forgetState: (resource: string, processes: readonly ProcessId[]) => void;
};

export type StandaloneProcess = OwnedProcess & {
  readonly command: string;
  /** It still has the output of the call that started it, which nobody reads any more. */
  readonly hasCallOutput: boolean;
};

/**
 * What service managers give to a daemon: agents find no home, and no program that only a user has, but for the
 * Node that runs this one.
 */
const DAEMON_ENVIRONMENT = {
  PATH: `/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:${dirname(process.execPath)}`,
  LANG: process.env['LANG'],
};

const RESOURCE = 'OCF_RESOURCE_INSTANCE';
/** Where many agents have their pid files, whatever folder they are told. */
const RUN_FOLDER = '/run';

/**
 * How long killed processes may take to be gone, in ms. The dead count until init has collected them: agents
 * that ask with `kill -0` cannot tell them from the living.
 */
const GONE_MS_MAX = 5000;
const LOOK_EVERY_MS = 10;

export function createStandaloneRunner(root: string, toolFolder: string): StandaloneRunner {
  const stateFolder = openAgentStateFolder(root);
  // An object of its own: what is made from it is remembered with it.
  const host = { root, stateFolder, toolFolder, hostEnvironment: { ...DAEMON_ENVIRONMENT } };
  const pipeFolder = join(root, 'run/holdfast/pipes');
  const pipes = new OutputPipes(pipeFolder);
  const cores = openRunnerCoresFolder(root);
  /** One for each resource: who has not left it was started by its agent. */
  const folderOf = (resource: string): string => join(cores, resource);
  const owners: PidFileOwners = new Map();
  let runs = 0;
  const processesOf: StandaloneRunner['processesOf'] = (resource) => {
    const folders = [stateFolder, RUN_FOLDER].filter((folder) => existsSync(folder));
    const found = [
      ...findStartedProcesses({ variable: RESOURCE, value: resource, folder: folderOf(resource) }),
      ...folders.flatMap((folder) => findWrittenProcesses(folder, resource, owners)),
    ];
    const byPid = new Map(found.map((each) => [each.pid, each]));
    return [...byPid.values()].map((each) => ({
      ...each,
      command: processCommandLine(each.pid),
      hasCallOutput: processOutputFiles(each.pid).some((path) => path.startsWith(pipeFolder)),
    }));
  };
  return {
    run: (run) => {
      runs += 1;
      const mark = `${root}-${runs}`;
      const home = run.home === undefined ? {} : { HOME: run.home };
      const env = { ...ocfScriptBaseEnvironment(host), ...home, ...operationEnvironment(run) };
      const directory = run.directory ?? folderOf(run.resource);
      mkdirSync(directory, { recursive: true });
      const options: AgentRunnerChildOptions = { directory, pipes, onSpawned: () => undefined };
      return runWithTimeout({ run, mark, env, options });
    },
    processesOf,
    signal: async (resource, signal) => {
      // A service hangs if its own first process does, not its keeper.
      const all = processesOf(resource).filter(
        ({ command }) => signal !== 'SIGSTOP' || !command.endsWith(' holdfast-service-keeper'),
      );
      const isChild = ({ parent }: OwnedProcess): boolean => all.some(({ pid }) => pid === parent);
      const sent = signal === 'SIGSTOP' ? all.filter((each) => !isChild(each)) : all;
      for (const { pid } of sent) sendSignal(pid, signal);
      if (signal !== 'SIGKILL') return;
      const until = performance.now() + GONE_MS_MAX;
      while (performance.now() < until && sent.some(({ pid }) => existsSync(`/proc/${pid}`)))
        await new Promise((resolve) => setTimeout(resolve, LOOK_EVERY_MS));
    },
    forgetState: (resource, processes) => {
      for (const name of readdirSync(stateFolder))
        rmSync(join(stateFolder, name), { recursive: true, force: true });
      const pids = processes.map(({ pid }) => pid);
      removeRunTimeState({
        ...{ folder: RUN_FOLDER, pids, sinceMs: wallClockNow() - performance.now() },
        isNamed: (name) => isNamedAfter(name, resource),
      });
    },
  };
}

function isNamedAfter(name: string, resource: string): boolean {
  return new RegExp(`${resource}(?![\\w-])`).test(name);
}

/** Start times of the processes that pid files named when they were first read; undefined: it was gone. */
type PidFileOwners = Map<string, string | undefined>;

/**
 * Services that were given another environment, as by `su -`: the agent has written their number into a file named
 * after the resource. What is older than this program is none of its own, nor is what has got the number later.
 */
function findWrittenProcesses(
  folder: string,
  resource: string,
  owners: PidFileOwners,
): readonly OwnedProcess[] {
  const oldest = Number(readProcess(process.pid)?.startTime);
  const files = readdirSync(folder, { withFileTypes: true }).filter(
    (entry) => entry.isFile() && isNamedAfter(entry.name, resource),
  );
  return files.flatMap(({ name }) => {
    const path = join(folder, name);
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
  readonly options: AgentRunnerChildOptions;
};

function runWithTimeout({ run, mark, env, options }: Started): Promise<StandaloneRunEnd> {
  const { path, task, timeoutMs } = run;
  return new Promise((resolve) => {
    const command = { path, args: [task], env, options, mark, leadsGroup: true };
    const child = startAgentRunnerChild(command, ({ how, stdout, stderr, execMs }) => {
      clearTimeout(timer);
      const isLate = how.kind === 'killed';
      resolve({ stdout, stderr, execMs, how: isLate ? { kind: 'timed-out' } : how });
    });
    const timer = setTimeout(child.kill, timeoutMs);
  });
}

function sendSignal(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // It has just ended.
  }
}

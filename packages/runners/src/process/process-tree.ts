/**
 * Kills all processes that an operation started. A process can leave its process group, so processes are found by
 * ancestry and by the mark in their environment.
 */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { readProcessStat } from '@holdfast/base/processes';

/** The environment variable that marks an operation's processes. */
export const AGENT_RUN_MARK = 'HOLDFAST_OP';

/** Maximum number of rounds of stopping processes. A process that is still forking after the last round can escape. */
const ROUNDS_MAX = 50;

type Process = { readonly pid: number; readonly parent: number; readonly startTime: string };

/** Identifies a process uniquely, even if its PID is reused. */
export type ProcessId = Pick<Process, 'pid' | 'startTime'>;

/** Selects the processes that carry one of the marks, the processes in `roots`, and all descendants of either. */
type Sought = { readonly marks: ReadonlySet<string>; readonly roots: readonly number[] };

/**
 * Kills the selected processes. They are stopped first, and this step is repeated until no new processes appear, so
 * that none can escape by forking. This process and its ancestors are never killed.
 */
export function killProcesses(sought: Sought): readonly ProcessId[] {
  const victims = new Map<number, ProcessId>();
  const seen: Seen = new Map();
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    const fresh = find(sought, victims, seen);
    if (fresh.length === 0) break;
    for (const process of fresh) {
      victims.set(process.pid, process);
      send(process.pid, 'SIGSTOP');
    }
  }
  for (const pid of victims.keys()) send(pid, 'SIGKILL');
  return [...victims.values()];
}

export function isProcessGone({ pid, startTime }: ProcessId): boolean {
  return identifyProcess(pid)?.startTime !== startTime;
}

/** Returns the identity of a process, or undefined if it has exited or is a zombie. */
export function identifyProcess(pid: number): ProcessId | undefined {
  const found = readProcess(pid);
  return found === undefined ? undefined : { pid, startTime: found.startTime };
}

export type OwnedProcess = ProcessId & { readonly parent: number };

/**
 * Returns the processes started after this one that have `variable` set to `value` or whose working directory is in
 * `directory`. Both are checked because some processes change their environment and others their directory.
 */
export function findStartedProcesses(sought: {
  readonly variable: string;
  readonly value: string;
  readonly directory: string;
}): readonly OwnedProcess[] {
  const { variable, value, directory } = sought;
  const oldest = Number(readProcess(process.pid)?.startTime);
  return readAll().filter(({ pid, startTime }) => {
    if (Number(startTime) < oldest || pid === process.pid) return false;
    if (variableOf(pid, variable) === value) return true;
    const place = workingDirectoryOf(pid);
    return place === directory || place?.startsWith(`${directory}/`) === true;
  });
}

/** Returns the working directory, or undefined if the process has exited or is not accessible. */
function workingDirectoryOf(pid: number): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/cwd`);
  } catch {
    return undefined;
  }
}

/** Returns the command line for display, or an empty string if it cannot be read. */
export function processCommandLine(pid: number): string {
  return (readQuietly(`/proc/${pid}/cmdline`) ?? '').replaceAll('\0', ' ').trim();
}

/** Returns the files that stdout and stderr are connected to, omitting any that cannot be determined. */
export function processOutputFiles(pid: number): readonly string[] {
  return [1, 2].flatMap((stream) => {
    try {
      return [readlinkSync(`/proc/${pid}/fd/${stream}`)];
    } catch {
      return [];
    }
  });
}

/** Caches the results of a scan, so that the next scan reads only the environment of new processes. */
type Seen = Map<string, boolean>;

function find(
  { marks, roots }: Sought,
  known: ReadonlyMap<number, ProcessId>,
  seen: Seen,
): readonly Process[] {
  const all = readAll();
  const spared = ownLine(all);
  const family = new Set<number>([...roots, ...known.keys()]);
  for (const { pid, startTime } of all) {
    const key = `${pid} ${startTime}`;
    const isMarked = seen.get(key) ?? marks.has(variableOf(pid, AGENT_RUN_MARK) ?? '');
    seen.set(key, isMarked);
    if (isMarked && !spared.has(pid)) family.add(pid);
  }
  for (let size = -1; size !== family.size;) {
    size = family.size;
    for (const { pid, parent } of all) if (family.has(parent) && !spared.has(pid)) family.add(pid);
  }
  return all.filter(({ pid }) => family.has(pid) && !known.has(pid) && !spared.has(pid));
}

/** Returns the PIDs of this process and its ancestors. */
function ownLine(all: readonly Process[]): ReadonlySet<number> {
  const parents = new Map(all.map(({ pid, parent }) => [pid, parent]));
  const found = new Set<number>();
  let pid: number | undefined = process.pid;
  while (pid !== undefined && !found.has(pid)) {
    found.add(pid);
    pid = parents.get(pid);
  }
  return found;
}

function readAll(): readonly Process[] {
  const found: Process[] = [];
  for (const name of readdirSync('/proc')) {
    if (!/^\d+$/.test(name)) continue;
    const process = readProcess(Number(name));
    if (process !== undefined) found.push(process);
  }
  return found;
}

/** Reads a process's status. Returns undefined if it has exited or is a zombie. */
export function readProcess(
  pid: number,
): (OwnedProcess & { readonly session: number }) | undefined {
  const stat = readProcessStat(pid);
  if (stat === undefined || stat.hasExited) return undefined;
  return { pid, parent: stat.parent, session: stat.session, startTime: stat.startTime };
}

/** Returns the value that an environment variable had when the process started. */
export function variableOf(pid: number, name: string): string | undefined {
  return variableIn(readQuietly(`/proc/${pid}/environ`) ?? '', name);
}

/** Returns the value of a variable in the contents of /proc/PID/environ. */
export function variableIn(environment: string, name: string): string | undefined {
  const [, after] = `\0${environment}`.split(`\0${name}=`, 2);
  return after?.split('\0', 1)[0];
}

/**
 * Reads a file, or returns undefined on failure. Processes and their files can disappear during a scan, and some are
 * not accessible.
 */
export function readQuietly(path: string): string | undefined {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return undefined;
  }
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The process has already exited, or permission was denied. The caller finds out when it waits for the exit.
  }
}

/**
 * The sandbox in which a trial runs. When run as root, the sandbox has its own PID and mount namespaces. Everything in
 * them belongs to the trial, so an agent that signals the wrong processes or unmounts the wrong filesystems cannot
 * affect the host.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { readProcessStat } from '@holdfast/base/processes';

export type SandboxProcess = {
  readonly pid: number;
  readonly argv: readonly string[];
};

export type SandboxMount = {
  readonly id: string;
  readonly deviceNumber: string;
  readonly root: string;
  readonly directory: string;
  readonly source: string;
};

export type HelperOptions = {
  readonly directory?: string;
  readonly env?: NodeJS.ProcessEnv;
};

export type Sandbox = {
  readonly isIsolated: boolean;
  /** The command prefix that enters the sandbox. */
  readonly enter: readonly string[];
  /** Starts a process in the sandbox. Its standard input and output are pipes. */
  readonly start: (command: readonly string[], options?: HelperOptions) => ChildProcess;
  /**
   * Lists the processes in the sandbox, oldest first. Without isolation the list is empty, because the host's
   * processes do not belong to the trial.
   */
  readonly processes: () => readonly SandboxProcess[];
  readonly mounts: () => readonly SandboxMount[];
  /** Kills the helpers. With isolation it also removes all other processes and mounts. */
  readonly close: () => Promise<void>;
};

const UNSHARE = [
  '--mount',
  '--propagation',
  'slave',
  '--pid',
  '--fork',
  '--kill-child',
  '--mount-proc',
];
/** The shell reaps orphaned processes while it waits for `cat`, and exits when the tester closes the pipe. */
const INIT = 'echo ready; cat; exit';

export async function openSandbox(): Promise<Sandbox> {
  const holder = await startHolder();
  const init = holder === undefined ? undefined : findChild(holder.pid);
  const enter =
    init === undefined ? [] : ['nsenter', '--target', String(init), '--mount', '--pid', '--'];
  const namespace = init === undefined ? undefined : readProcLink(init, 'ns/pid');
  const helpers: ChildProcess[] = [];
  return {
    isIsolated: init !== undefined,
    enter,
    start: (command, { directory = '/', env = { PATH: process.env['PATH'] } } = {}) => {
      const [program = '', ...args] = [
        ...enter,
        'sh',
        '-c',
        'cd "$0" && exec "$@"',
        directory,
        ...command,
      ];
      const child = spawn(program, args, {
        env,
        detached: true,
        stdio: ['pipe', 'pipe', 'ignore'],
      });
      child.on('error', () => undefined).stdout.resume();
      helpers.push(child);
      return child;
    },
    processes: () =>
      listPids()
        .filter((pid) => namespace !== undefined && readProcLink(pid, 'ns/pid') === namespace)
        .flatMap((pid) => readSandboxProcess(pid) ?? [])
        .filter(
          ({ pid, argv }) =>
            pid !== init &&
            !(
              argv.join() === 'cat' &&
              parentOf(pid) === init &&
              readProcLink(pid, 'fd/0') === readProcLink(init, 'fd/0')
            ),
        )
        .sort((a, b) => startTimeOf(a.pid) - startTimeOf(b.pid) || a.pid - b.pid),
    mounts: () => readMounts(init ?? process.pid),
    close: async () => {
      holder?.stdin?.destroy();
      // With isolation, the helpers die with the namespace. Killing nsenter first would cause its child to be
      // reparented to the host's init.
      if (init === undefined) for (const helper of helpers) killGroup(helper);
      await Promise.all([holder, ...helpers].map(waitForExit));
    },
  };
}

export function hasExited(child: ChildProcess): boolean {
  return child.pid === undefined || child.exitCode !== null || child.signalCode !== null;
}

export async function waitForExit(child: ChildProcess | undefined): Promise<void> {
  if (child !== undefined && !hasExited(child)) await once(child, 'exit');
}

/** Returns undefined for a process that has exited. */
export function readSandboxProcess(pid: number): SandboxProcess | undefined {
  const line = readProcFile(pid, 'cmdline');
  return line === '' ? undefined : { pid, argv: line.replace(/\0$/, '').split('\0') };
}

export function readProcFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}

export function readProcLink(pid: number, name: string): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/${name}`);
  } catch {
    return undefined;
  }
}

/** Returns undefined if this user cannot create namespaces. */
function startHolder(): Promise<ChildProcess | undefined> {
  return new Promise((resolve) => {
    const child = spawn('unshare', [...UNSHARE, 'sh', '-c', INIT], {
      cwd: '/',
      detached: true,
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    for (const event of ['error', 'exit'])
      child.on(event, () => {
        resolve(undefined);
      });
    if (child.pid !== undefined)
      child.stdout.once('data', () => {
        resolve(child);
      });
  });
}

function killGroup(child: ChildProcess): void {
  try {
    if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
  } catch {
    // The group is already empty.
  }
}

function listPids(): readonly number[] {
  return readdirSync('/proc').map(Number).filter(Number.isInteger);
}

function findChild(parent: number | undefined): number | undefined {
  return listPids().find((pid) => parentOf(pid) === parent);
}

function parentOf(pid: number): number {
  return Number(readProcessStat(pid)?.parent);
}

function startTimeOf(pid: number): number {
  return Number(readProcessStat(pid)?.startTime);
}

function readMounts(pid: number): readonly SandboxMount[] {
  const decode = (text = ''): string =>
    text.replaceAll(/\\([0-7]{3})/g, (_, digits: string) =>
      String.fromCharCode(Number.parseInt(digits, 8)),
    );
  return readProcFile(pid, 'mountinfo')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => {
      const [id = '', , deviceNumber = '', root, directory] = line.split(' ');
      const source = line.split(' - ')[1]?.split(' ')[1];
      return {
        id,
        deviceNumber,
        root: decode(root),
        directory: decode(directory),
        source: decode(source),
      };
    });
}

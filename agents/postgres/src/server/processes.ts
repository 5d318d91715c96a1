/**
 * Identifies the processes of this node's server. They all have the data directory as their working directory. That
 * directory can be renamed, unmounted or replaced while they run, so the postmaster's identity is remembered as well.
 */
import { stat } from 'node:fs/promises';
import {
  type HostSystem,
  type ProcessEntry,
  readProcessArguments,
  readProcessEntry,
  readProcessTable,
} from '@holdfast/agent';
import { type PostmasterIdentity, readPostgresMemory, rememberPostgres } from '../memory.ts';
import type { PostgresWorld } from '../world.ts';

export type PostgresServerProcess = ProcessEntry & { readonly isPostmaster: boolean };

const SERVER_NAME = /^post(gres|master)/;

/** Returns the device and inode, or undefined if the directory is unreadable. */
async function identifyDirectory(path: string): Promise<string | undefined> {
  const found = await stat(path, { bigint: true }).catch(() => undefined);
  return found && `${found.dev}:${found.ino}`;
}

function identifyBoot({ node, system }: PostgresWorld): string {
  return `${node} ${system?.read('/proc/sys/kernel/random/boot_id')?.trim() ?? ''}`;
}

/** The postmaster's children replace their command lines with a title. */
function isChild(system: HostSystem, pid: number): boolean {
  return readProcessArguments(system, pid)[0]?.startsWith('postgres: ') === true;
}

/** Returns true if the PID, which comes from postmaster.pid, belongs to a postmaster of the data directory. */
export async function isOwnPostmaster(world: PostgresWorld, pid: number): Promise<boolean> {
  const { system, settings } = world;
  if (system === undefined || !SERVER_NAME.test(readProcessEntry(system, pid)?.name ?? ''))
    return false;
  if (isChild(system, pid)) return false;
  const data = await identifyDirectory(settings.data);
  const own = await identifyDirectory(`/proc/${pid}/cwd`);
  if (own !== undefined) return own === data;
  // In some containers, even root cannot read another user's working directory.
  const named = readDataArgument(system, pid);
  return named?.startsWith('/') !== true || (await identifyDirectory(named)) === data;
}

function readDataArgument(system: HostSystem, pid: number): string | undefined {
  const words = readProcessArguments(system, pid);
  return words.includes('-D') ? words[words.indexOf('-D') + 1] : undefined;
}

/** Returns the postmaster that was started or adopted on this node since boot, and has not been stopped since. */
export async function recallPostmaster(
  world: PostgresWorld,
): Promise<PostmasterIdentity | undefined> {
  const { postmaster } = await readPostgresMemory(world);
  return postmaster?.boot === identifyBoot(world) ? postmaster : undefined;
}

export function isProcessAlive(
  { system }: PostgresWorld,
  { pid, startTime }: Pick<ProcessEntry, 'pid' | 'startTime'>,
): boolean {
  return system !== undefined && readProcessEntry(system, pid)?.startTime === startTime;
}

/** Returns false, and changes nothing, if a different postmaster is remembered and is still running. */
export async function rememberPostmaster(world: PostgresWorld, pid: number): Promise<boolean> {
  const known = await recallPostmaster(world);
  if (known !== undefined && isProcessAlive(world, known)) return known.pid === pid;
  const startTime = (await world.processes.info(pid))?.startTime ?? '';
  const directory = await identifyDirectory(`/proc/${pid}/cwd`);
  const postmaster = { boot: identifyBoot(world), pid, startTime, directory };
  // A full /run is not a failure of the server.
  await rememberPostgres(world, { postmaster }).catch(() => undefined);
  return true;
}

/** Also finds backends that have outlived their postmaster, and a server in single-user mode. */
export async function findPostgresProcesses(
  world: PostgresWorld,
): Promise<readonly PostgresServerProcess[]> {
  const { system } = world;
  if (system === undefined) return [];
  const servers = [...readProcessTable(system).values()].filter((p) => SERVER_NAME.test(p.name));
  const data = await identifyDirectory(world.settings.data);
  const known = await recallPostmaster(world);
  const isOwn = async (process: ProcessEntry): Promise<boolean> => {
    const { pid, parent, startTime } = process;
    if (pid === known?.pid && startTime === known.startTime) return true;
    if (wasStartedByAgent(world, system, pid)) return true;
    const directory = await identifyDirectory(`/proc/${pid}/cwd`);
    if (directory === undefined) return false;
    // An administrator may have started a server of their own on the renamed directory.
    const isOrphan = isChild(system, pid) && !servers.some((each) => each.pid === parent);
    return directory === data || (isOrphan && directory === known?.directory);
  };
  const matches = await Promise.all(servers.map(isOwn));
  const own = servers.filter((_, index) => matches[index]).map(({ pid }) => pid);
  return servers
    .filter(({ pid, parent }) => own.includes(pid) || own.includes(parent))
    .map((process) => ({ ...process, isPostmaster: !isChild(system, process.pid) }));
}

/** Recognizes a postmaster that no operation has seen yet. In a container, the same path is another directory. */
function wasStartedByAgent(world: PostgresWorld, system: HostSystem, pid: number): boolean {
  return (
    readDataArgument(system, pid) === world.settings.data &&
    readProcessArguments(system, pid).includes(`cluster_name=${world.node}`) &&
    system.readLink(`/proc/${pid}/ns/mnt`) === system.readLink(`/proc/${system.pid}/ns/mnt`)
  );
}

/**
 * The processes of this node's server. Every one of them has the data directory as its working directory, whatever
 * its command line is, so they are identified by that directory's device and inode.
 */
import { readFileSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { failed, type Outcome, success } from '@holdfast/agent';
import { listDirectory } from './disk.ts';
import { readPostgresMemory } from './memory.ts';
import { closePostgresSession, type PostgresProcess } from './query.ts';
import type { PostgresWorld } from './world.ts';

const POLL_MS = 10;
/** Fast polling ends after this time, because it makes little difference to a longer wait. */
const FAST_POLL_MS = 2000;
const SLOW_POLL_MS = 100;
const IMMEDIATE_MS = 1000;
const KILL_WAIT_MS = 5000;

/** Returns the postmaster that postmaster.pid names, unless another process has taken its PID. */
export async function findPostgresServer(
  world: PostgresWorld,
): Promise<PostgresProcess | undefined> {
  const lines = (await world.files.read(`${world.settings.data}/postmaster.pid`))?.split('\n');
  const pid = Number(lines?.[0]);
  if (lines === undefined || !(pid > 0)) return undefined;
  if ((await isServerProcess(world, pid)) === false) return undefined;
  const [, , , port = '', socket = '', address = '', , status = ''] = lines;
  const host = hostOf(world.settings.data, socket, address);
  return { pid, port, host, status: status.trim() || 'starting' };
}

function hostOf(data: string, socket: string, address: string): string {
  if (socket === '' || socket.startsWith('@'))
    return ['*', '0.0.0.0', '::'].includes(address) ? 'localhost' : address;
  return resolve(data, socket);
}

/** Also finds backends that have outlived their postmaster, and a server in single-user mode. */
export async function findPostgresProcesses(world: PostgresWorld): Promise<readonly number[]> {
  const pids = (await listDirectory('/proc')).map(Number).filter(hasPostgresName);
  const matches = await Promise.all(pids.map((pid) => isServerProcess(world, pid)));
  const found = pids.filter((_, index) => matches[index] === true);
  const server = await findPostgresServer(world);
  return server === undefined ? found : [...new Set([server.pid, ...found])];
}

function hasPostgresName(pid: number): boolean {
  try {
    return pid > 0 && /^post(gres|master)/.test(readFileSync(`/proc/${pid}/comm`, 'utf8'));
  } catch {
    return false;
  }
}

/** Returns undefined for a PostgreSQL process whose working directory is unreadable, as happens in some containers. */
async function isServerProcess(world: PostgresWorld, pid: number): Promise<boolean | undefined> {
  if (!hasPostgresName(pid)) return false;
  try {
    const [own, data] = await Promise.all([
      stat(`/proc/${pid}/cwd`, { bigint: true }),
      stat(world.settings.data, { bigint: true }),
    ]);
    return own.dev === data.dev && own.ino === data.ino;
  } catch (cause) {
    const code = cause instanceof Error && 'code' in cause ? cause.code : undefined;
    if (code === 'ENOENT' || code === 'ESRCH') return false;
    return (await world.processes.info(pid))?.isZombie === false ? undefined : false;
  }
}

/** Tries a fast shutdown, then an immediate one, and then kills every remaining process. */
export async function stopPostgresServer(world: PostgresWorld): Promise<Outcome> {
  closePostgresSession(world);
  const server = await findPostgresServer(world);
  if (server !== undefined) await shutDown(world, server.pid);
  // A busy backend outlives its postmaster and can still commit.
  let left: readonly number[] = [];
  const isGone = await pollPostgres(world, KILL_WAIT_MS, async () => {
    left = await findPostgresProcesses(world);
    for (const pid of left) await world.processes.signal(pid, 'SIGKILL');
    return left.length === 0;
  });
  return isGone ? success : failed(`server processes did not exit when killed: ${left.join(', ')}`);
}

async function shutDown(world: PostgresWorld, pid: number): Promise<void> {
  const hasExited = async (): Promise<boolean> => (await isServerProcess(world, pid)) === false;
  // In a fast shutdown the primary first sends all its WAL to the standbys.
  if ((await readPostgresMemory(world)).isHung !== true) {
    await world.processes.signal(pid, 'SIGINT');
    if (await pollPostgres(world, world.settings.stopMs, hasExited)) return;
    world.log('warning', `the server (PID ${pid}) did not stop in time; shutting down immediately`);
  }
  await world.processes.signal(pid, 'SIGQUIT');
  if (!(await pollPostgres(world, IMMEDIATE_MS, hasExited)))
    world.log('warning', `the server (PID ${pid}) is hung; killing it`);
}

/** Returns false if `check` has not returned true within the limit. */
export async function pollPostgres(
  world: PostgresWorld,
  limitMs: number,
  check: () => Promise<boolean>,
): Promise<boolean> {
  const from = world.monotonicNow();
  while (!(await check())) {
    const waitedMs = world.monotonicNow() - from;
    if (waitedMs >= limitMs) return false;
    await world.sleep(waitedMs < FAST_POLL_MS ? POLL_MS : SLOW_POLL_MS);
    world.signal.throwIfAborted();
  }
  return true;
}

/** Returns the last fatal error in the server's log file, or else its last message. */
export async function readPostgresEnd({ run, settings }: PostgresWorld): Promise<string> {
  const { stdout } = await run(['tail', '--lines=50', settings.logFile]);
  const errors = [...stdout.matchAll(/(?:FATAL|PANIC): +(.+)$/gm)].map(([, text = '']) => text);
  const cause = errors.findLast((text) => !text.startsWith('the database system is'));
  if (cause !== undefined) return cause;
  const last = [...stdout.matchAll(/LOG: +(.+)$/gm)].at(-1)?.[1];
  return `see ${settings.logFile}${last === undefined ? '' : `, which ends with: ${last}`}`;
}

/** Finds and stops this node's server. */
import { resolve } from 'node:path';
import { errorMessage, failed, type Outcome, success } from '@holdfast/agent';
import { isPostgresDiskUnusable } from '../data/write-probe.ts';
import { readPostgresMemory, rememberPostgres } from '../memory.ts';
import {
  findPostgresProcesses,
  isOwnPostmaster,
  isProcessAlive,
  type PostgresServerProcess,
  recallPostmaster,
  rememberPostmaster,
} from './processes.ts';
import { closePostgresSession, type PostgresProcess } from './query.ts';
import { markPostgresShutdown } from '../shutdown.ts';
import type { PostgresWorld } from '../world.ts';

const POLL_MS = 10;
/** Fast polling ends after this time, because it makes little difference to a longer wait. */
const FAST_POLL_MS = 2000;
const SLOW_POLL_MS = 100;
const IMMEDIATE_MS = 1000;
const KILL_WAIT_MS = 5000;

/** Returns the postmaster that postmaster.pid names, unless it is not the one that this instance is running. */
export async function findPostgresServer(
  world: PostgresWorld,
): Promise<PostgresProcess | undefined> {
  const lines = await readPidFile(world);
  const pid = Number(lines[0]);
  if (!(await isOwnPostmaster(world, pid)) || !(await rememberPostmaster(world, pid)))
    return undefined;
  const [, , , port = '', socket = '', address = '', , status = ''] = lines;
  const host = hostOf(world.settings.data, socket, address);
  return { pid, port, host, status: status.trim() || 'starting' };
}

function hostOf(data: string, socket: string, address: string): string {
  if (socket === '' || socket.startsWith('@'))
    return ['*', '0.0.0.0', '::'].includes(address) ? 'localhost' : address;
  return resolve(data, socket);
}

async function readPidFile({ files, settings }: PostgresWorld): Promise<readonly string[]> {
  const text = await files.read(`${settings.data}/postmaster.pid`).catch(() => undefined);
  return text?.split('\n') ?? [];
}

/**
 * PostgreSQL does not start if a power cut has left postmaster.pid empty, or if the PID now belongs to another process
 * of the same user. The server must be stopped.
 */
export async function removeStalePostgresPidFile(world: PostgresWorld): Promise<void> {
  const [line] = await readPidFile(world);
  if (line === undefined) return;
  const pid = Math.abs(Number(line));
  if (!(pid > 0) || (await world.processes.info(pid))?.isZombie === false)
    await world.files.remove(`${world.settings.data}/postmaster.pid`);
}

/** Tries a fast shutdown, then an immediate one, and then kills every remaining process. */
export async function stopPostgresServer(world: PostgresWorld): Promise<Outcome> {
  closePostgresSession(world);
  const server = await findPostgresServer(world);
  const wasKnown = (await recallPostmaster(world)) !== undefined;
  const found = await findPostgresProcesses(world);
  for (const process of found) if (process.isPostmaster) await shutDown(world, process);
  // A busy backend outlives its postmaster and can still commit.
  let left: readonly number[] = [];
  const isGone = await pollPostgres(world, KILL_WAIT_MS, async () => {
    const survivors = found.filter((process) => isProcessAlive(world, process));
    const all = [...survivors, ...(await findPostgresProcesses(world))];
    left = [...new Set(all.map(({ pid }) => pid))];
    for (const pid of left) await world.processes.signal(pid, 'SIGKILL');
    return left.length === 0;
  });
  if (!isGone) return failed(`server processes did not exit when killed: ${left.join(', ')}`);
  try {
    await rememberPostgres(world, { postmaster: undefined, isRestoring: undefined });
    if (wasKnown && !isPostgresDiskUnusable(world))
      await markPostgresShutdown(world, server !== undefined);
  } catch (cause) {
    world.log('warning', `cannot record that the server has stopped: ${errorMessage(cause)}`);
  }
  return success;
}

async function shutDown(world: PostgresWorld, postmaster: PostgresServerProcess): Promise<void> {
  const { pid } = postmaster;
  const hasExited = (): Promise<boolean> => Promise.resolve(!isProcessAlive(world, postmaster));
  if (await hasExited()) return;
  const fastMs = Math.min(world.settings.stopMs, world.remainingMs() - IMMEDIATE_MS);
  // In a fast shutdown the primary first sends all its WAL to the standbys.
  if ((await readPostgresMemory(world)).isHung !== true && !isPostgresDiskUnusable(world)) {
    await world.processes.signal(pid, 'SIGINT');
    if (await pollPostgres(world, fastMs, hasExited)) return;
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

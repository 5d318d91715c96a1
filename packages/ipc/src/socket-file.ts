/** Removes a stale socket file, but never one that another daemon is using. */
import { randomUUID } from 'node:crypto';
import { link, lstat, rename, unlink } from 'node:fs/promises';
import { createConnection } from 'node:net';
import { IpcError } from './faults.ts';

/**
 * The probe timeout. Only a frozen process takes longer than this to accept a connection on a local socket, and such a
 * process is considered alive.
 */
const PROBE_MS_MAX = 1000;
/** The capacity of `sun_path` on Linux. Node.js silently truncates a longer path. */
const PATH_BYTES_MAX = 107;

/**
 * Frees `path` for a new socket. An existing socket is moved aside and then probed again, so that two daemons
 * starting at the same time cannot take the path from each other.
 */
export async function freeSocketPath(path: string): Promise<void> {
  if (Buffer.byteLength(path) > PATH_BYTES_MAX)
    throw taken(path, `a socket path is limited to ${PATH_BYTES_MAX} bytes; use a shorter --root`);
  const found = await kindOf(path);
  if (found === 'nothing') return;
  if (found === 'other') throw taken(path, 'it is not a socket');
  if (await isLive(path)) throw taken(path, 'another daemon is listening there; stop it first');
  const aside = `${path}.${randomUUID().slice(0, 8)}`;
  try {
    await rename(path, aside);
  } catch {
    return;
  }
  if (await isLive(aside)) {
    await link(aside, path).catch(() => undefined);
    await unlink(aside);
    throw taken(path, 'another daemon started there at the same time');
  }
  await unlink(aside);
}

async function kindOf(path: string): Promise<'nothing' | 'socket' | 'other'> {
  try {
    return (await lstat(path)).isSocket() ? 'socket' : 'other';
  } catch {
    return 'nothing';
  }
}

function isLive(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = createConnection({ path });
    const settle = (live: boolean): void => {
      clearTimeout(timer);
      probe.destroy();
      resolve(live);
    };
    const timer = setTimeout(settle, PROBE_MS_MAX, true);
    probe.once('connect', () => {
      settle(true);
    });
    probe.once('error', (error: NodeJS.ErrnoException) => {
      settle(error.code !== 'ECONNREFUSED' && error.code !== 'ENOENT');
    });
  });
}

function taken(path: string, why: string): IpcError {
  return new IpcError({ code: 'failed', message: `cannot listen on ${path}: ${why}.` });
}

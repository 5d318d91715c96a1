/** Observes what the running instance of a resource uses. */
import { lstat, readlink } from 'node:fs/promises';
import { isGuestAgent, monotonicNow, parseProcessStat, wallClockNow } from '@holdfast/base';
import { processStartMs } from '../exits/orphans.ts';
import type { Inspection } from './inspection.ts';
import { ownSockets } from './own-sockets.ts';
import { providedPath } from './provided.ts';
import { type Endpoint, readKernelFile, readOpenFiles, withDescendants } from './sockets.ts';

export type Instance = {
  readonly pid: number;
  readonly startedAtMs: number;
  readonly validUntil: number;
  readonly endpoints: readonly Endpoint[];
  /** The open and mapped files, and whether each is open for writing. */
  readonly files: ReadonlyMap<string, boolean>;
  /** The users of the processes, and a cluster filesystem on which each owns files. */
  readonly users: ReadonlyMap<number, string | undefined>;
  /** The guesses that have passed. A file that has been deleted since would still be needed by the next start. */
  readonly confirmed: Set<string>;
};

/** An observation is reused for as long as the instance had then been running, up to this limit. */
const VALID_MS_MAX = 900_000;
/** Start times and file times are both rounded to a clock tick. */
const TICKS_MS = 20;
const STARTUP_MS = 30_000;
const SEARCH_MS = 500;
/** Replaces a user's volume if the search for the user's files was cut off. */
export const UNKNOWN_VOLUME = '?';

export async function observeInstance(
  inspection: Inspection,
  before: Instance | undefined,
): Promise<Instance | undefined> {
  const { request, host } = inspection;
  // libvirt chooses the ports and files of QEMU for each start.
  const main = isGuestAgent(request.op.agent) ? [] : host.processesOf(request.op.resource);
  const [pid] = main;
  if (pid === undefined || !request.isActive) return undefined;
  const known = before?.pid === pid ? before : undefined;
  if (known !== undefined && monotonicNow() < known.validUntil) return known;
  const stat = parseProcessStat(await readKernelFile(`/proc/${pid}/stat`));
  if (stat === undefined) return undefined;
  const ageMs = monotonicNow() - processStartMs({ pid, startTime: stat.startTime });
  const pids = await withDescendants(main);
  const sockets = await ownSockets(host, main);
  const listeners = [
    ...(await inspection.listeners('tcp')),
    ...(await inspection.listeners('udp')),
  ];
  const own = listeners.filter(({ socket }) => sockets.has(socket));
  return {
    pid,
    startedAtMs: wallClockNow() - ageMs - TICKS_MS,
    validUntil: monotonicNow() + Math.min(ageMs, VALID_MS_MAX),
    endpoints: [
      ...new Map(
        own.map((each) => [`${each.protocol} ${each.address} ${each.port}`, each]),
      ).values(),
    ],
    ...(await readUse(
      inspection,
      await outsideContainers(pids),
      ageMs > STARTUP_MS ? known : undefined,
    )),
    confirmed: known?.confirmed ?? new Set(),
  };
}

/** The paths and user IDs of a container's processes refer to its image, and not to the host. */
async function outsideContainers(pids: readonly number[]): Promise<readonly number[]> {
  const [own, ...others] = await Promise.all(
    ['self', ...pids].map((pid) => readlink(`/proc/${pid}/ns/pid`).catch(() => undefined)),
  );
  return pids.filter((_, index) => (others[index] ?? own) === own);
}

/** After the startup, a new file or user probably belongs to a client's request, and so did a file that is closed. */
async function readUse(
  inspection: Inspection,
  pids: readonly number[],
  settled: Instance | undefined,
): Promise<Pick<Instance, 'files' | 'users'>> {
  const files = await readFiles(pids, await readOpenFiles(pids.slice(0, 2)));
  if (settled === undefined) return { files, users: await readUsers(inspection, pids) };
  return {
    files: new Map([...files].filter(([path]) => settled.files.has(path))),
    users: settled.users,
  };
}

async function readFiles(
  pids: readonly number[],
  open: ReadonlyMap<string, string>,
): Promise<Instance['files']> {
  const files = new Map<string, boolean>();
  for (const pid of pids.slice(0, 3))
    for (const [, path = ''] of (await readKernelFile(`/proc/${pid}/maps`)).matchAll(
      / r-xp [^/\n]*(\/.*)/g,
    ))
      files.set(path, false);
  // The mode of the link shows how the file was opened.
  for (const [path, link] of open)
    if (path.startsWith('/'))
      files.set(path, ((await lstat(link).catch(() => ({ mode: 0 }))).mode & 0o200) !== 0);
  return files;
}

async function readUsers(
  inspection: Inspection,
  pids: readonly number[],
): Promise<Instance['users']> {
  const users = new Map<number, string | undefined>();
  for (const pid of pids) {
    const uid = Number(/^Uid:\s+(\d+)/m.exec(await readKernelFile(`/proc/${pid}/status`))?.[1]);
    if (uid > 0 && !users.has(uid)) users.set(uid, await findOwnedVolume(inspection, uid));
  }
  return users;
}

/** A child process does the search, because the daemon must not open a directory that the cluster may unmount. */
async function findOwnedVolume(
  { request, host }: Inspection,
  uid: number,
): Promise<string | undefined> {
  const volumes = request.resources.flatMap(({ op, isActive }) =>
    isActive ? (providedPath(op) ?? []) : [],
  );
  if (volumes.length === 0) return undefined;
  const tests = [
    '-maxdepth',
    '2',
    '-uid',
    `${uid}`,
    '!',
    '-perm',
    '-o+w',
    '-printf',
    '%H',
    '-quit',
  ];
  const ran = await host.run(['find', '-H', ...volumes, ...tests], { timeoutMs: SEARCH_MS });
  return ran.stdout || (ran.failure === undefined ? undefined : UNKNOWN_VOLUME);
}

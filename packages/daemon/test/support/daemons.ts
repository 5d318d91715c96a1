/** Helpers for running real daemons, each on its own loopback address and in a temporary directory. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { decodeCibFile, isNewerCibFile, PREPARED_CIB_FILES } from '@holdfast/cib';
import { type Client, connect } from '@holdfast/ipc';

const MAIN = programPath('holdfastd');

export type Place = { readonly folder: string; readonly net: string };

export function newPlace(): Place {
  const folder = mkdtempSync(join(tmpdir(), 'hfd-'));
  return { folder, net: `127.${randomInt(100, 250)}.${randomInt(1, 250)}` };
}

export function conf(place: Place, extra = ''): string {
  const node = (name: string, id: number): string =>
    `  node {\n    ring0_addr: ${place.net}.${id}\n    name: ${name}\n    nodeid: ${id}\n  }\n`;
  return `totem {\n  version: 2\n  cluster_name: t\n  transport: udpu\n  token: 1000\n${extra}}\nnodelist {\n${node('haone', 1)}${node('hatwo', 2)}}\nquorum {\n  provider: corosync_votequorum\n  two_node: 1\n}\n`;
}

export function rootOf(place: Place, name: string): string {
  return join(place.folder, name);
}

export function writeConf(place: Place, name: string, text: string): string {
  const path = join(rootOf(place, name), 'etc/corosync/corosync.conf');
  mkdirSync(join(path, '..'), { recursive: true });
  writeFileSync(path, text);
  return path;
}

/** Runs a daemon that is expected to fail at startup, and returns its exit code and stderr. */
export function startAndFail(
  place: Place,
  name: string,
  more: readonly string[] = [],
): { readonly code: number | null; readonly said: string } {
  const args = [MAIN, '--root', rootOf(place, name), '--node', name, '--quiet', ...more];
  const done = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 20_000 });
  return { code: done.status, said: done.stderr };
}

export function startDaemon(place: Place, name: string): ChildProcess {
  const args = [MAIN, '--root', rootOf(place, name), '--node', name, '--quiet'];
  return spawn(process.execPath, args, { stdio: 'ignore' });
}

/** Connects to a daemon. Retries, because the socket file exists shortly before the daemon listens on it. */
export async function clientOf(place: Place, name: string): Promise<Client> {
  const path = join(rootOf(place, name), 'run/holdfast/holdfast.sock');
  const clients: Client[] = [];
  await eventually(
    `${name} answers on its socket`,
    async () => {
      const client = await connect(path, 5000).catch(() => undefined);
      if (client !== undefined) clients.push(client);
      return client !== undefined;
    },
    { describe: () => logOf(place, name) },
  );
  const [client] = clients;
  if (client === undefined) throw new Error(`${name} does not answer`);
  return client;
}

/** Waits until these members are quorate and idle. A formed ring alone does not accept changes yet. */
export async function waitForMembers(client: Client, members: readonly string[]): Promise<void> {
  await eventuallyValue(
    `${members.join(' and ')} form an idle cluster`,
    () => client.call('cluster.status', {}),
    (answer) =>
      answer.ok &&
      answer.value.ring.members.join() === members.join() &&
      answer.value.quorum.quorate &&
      answer.value.controller === 'idle',
  );
}

export function logOf(place: Place, name: string): string {
  return readOrEmpty(join(rootOf(place, name), 'var/log/holdfast/holdfast.log'));
}

/** Reads a CIB file. A change is acknowledged before it is renamed to `cib.xml`, so wait for it or use `storedCib`. */
export function cibOnDisk(place: Place, name: string, file = 'cib.xml'): string {
  return readOrEmpty(join(rootOf(place, name), 'var/lib/holdfast', file));
}

/**
 * Returns the CIB that a daemon would load at startup. The prepared files are read first, because they can be renamed
 * at any time.
 */
export function storedCib(place: Place, name: string): string {
  const prepared = PREPARED_CIB_FILES.map((file) => cibOnDisk(place, name, file));
  return prepared.reduce(
    (newest, text) => {
      const [a, b] = [decodeCibFile(text), decodeCibFile(newest)];
      return a.ok && b.ok && isNewerCibFile(a.value, b.value) ? text : newest;
    },
    cibOnDisk(place, name),
  );
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

export async function endDaemon(
  child: ChildProcess,
  signal: NodeJS.Signals,
): Promise<number | null> {
  if (child.exitCode !== null || child.signalCode !== null) return child.exitCode;
  const ended = new Promise<number | null>((resolve) => child.once('exit', resolve));
  child.kill(signal);
  return ended;
}

/** Removes the directory. Retries, because agents outlive a killed daemon and may still write to it. */
export function removePlace(place: Pick<Place, 'folder'>): void {
  for (let triesLeft = 20; ; triesLeft -= 1) {
    try {
      rmSync(place.folder, { recursive: true, force: true });
      return;
    } catch (cause) {
      if (triesLeft === 0 || (cause as NodeJS.ErrnoException).code !== 'ENOTEMPTY') throw cause;
    }
  }
}

/**
 * The module that the lab loads into the till with `node --import`. It does for the till what a real host's kernel
 * would do:
 *
 * - A path below the mount point leads to the page cache, and `FileHandle.sync` writes the file to the volume.
 * - The till can listen on the floating address only if this machine has it. The socket is bound to the machine's own
 *   address, to which the relay forwards.
 *
 * It also records the life of the process in the service's journal, from which the demonstration detects overlaps.
 */
import { openSync, promises, writeSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { Server } from 'node:net';
import { join, relative, resolve } from 'node:path';
import { connectDrbdDevice } from '@holdfast/drbd-lab/device';
import { BEAT_MS, type DemoServiceJournalEntry } from '../journal.ts';
import { PROJECT_DIRECTORY } from '../paths.ts';
import { pageCacheDirectory, readKernelState, readLabHost } from './lab-host.ts';
import { createFlusher } from './mounts.ts';

const host = readLabHost(resolve(PROJECT_DIRECTORY, process.env['HOLDFAST_ROOT'] ?? ''));
const journal = openSync(host.serviceJournal, 'a');

function record(kind: DemoServiceJournalEntry['kind'], sinceStartMs = performance.now()): void {
  const at = Math.round((performance.timeOrigin + sinceStartMs) * 10) / 10;
  writeSync(journal, `${JSON.stringify({ kind, at, pid: process.pid, node: host.name })}\n`);
}

/** Every other path is rejected, so that the till never writes to the real host's mount point. */
function redirectFiles(): void {
  const mount = readKernelState(host.root, 'mount');
  if (mount === undefined) throw new Error(`the volume is not mounted on ${host.name}`);
  const device = connectDrbdDevice(host.root);
  process.on('exit', () => {
    device.disconnect();
  });
  const flush = createFlusher(host.root, device);
  const { open } = promises;
  promises.open = async (path, flags, mode) => {
    const name = relative(mount.directory, String(path));
    if (name.startsWith('..')) throw new Error(`${String(path)} is not in ${mount.directory}`);
    const handle = await open(join(pageCacheDirectory(host.root), name), flags, mode);
    handle.sync = () => {
      // A record also creates its file, so the directory has no state of its own to flush.
      if (name !== '') flush(name);
      return Promise.resolve();
    };
    return handle;
  };
  syncBuiltinESMExports();
}

function redirectListen(): void {
  const listen = Reflect.get(Server.prototype, 'listen') as (port: number, ip: string) => Server;
  Reflect.set(Server.prototype, 'listen', function (this: Server, port: number, ip: string) {
    if (readKernelState(host.root, 'address')?.ip !== ip)
      throw new Error(`listen EADDRNOTAVAIL: ${host.name} does not have the address ${ip}`);
    this.prependOnceListener('error', () => {
      record('refused');
    });
    this.once('listening', () => {
      record('serving');
      setInterval(record, BEAT_MS, 'beat').unref();
    });
    return listen.call(this, port, host.address);
  });
}

// The process started earlier than this line runs.
record('start', 0);
process.on('exit', () => {
  record('stop');
});
redirectFiles();
redirectListen();

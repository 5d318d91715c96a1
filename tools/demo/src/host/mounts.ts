/**
 * Mounts the lab's filesystem. A mount unpacks the volume into the page cache directory. A change to a file in that
 * directory reaches the volume only when the file is flushed, by fsync or by an unmount. The filesystem has no
 * subdirectories, does not record deletions, and supports one writing process at a time.
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pageCacheDirectory, writeKernelState } from './lab-host.ts';
import { encodeRecord, findFileChange, replayJournal } from './labfs.ts';

/** The part of the simulated DRBD's device that the filesystem uses. Only a primary allows access. */
export type BlockDevice = {
  readonly sizeBytes: number;
  read(offset: number, length: number): Buffer;
  write(offset: number, data: Uint8Array): void;
  /** Prevents a demotion until `release` is called. */
  hold(holder: string): void;
  release(holder: string): void;
};

export const VOLUME_DEVICE = '/dev/drbd0';

const HOLDER = 'filesystem';

/** Throws if the volume is not primary on this node. */
export function mountVolume(root: string, device: BlockDevice, directory: string): void {
  device.hold(HOLDER);
  const cache = pageCacheDirectory(root);
  rmSync(cache, { recursive: true, force: true });
  mkdirSync(cache, { recursive: true });
  const { files } = replayJournal(device.read(0, device.sizeBytes));
  for (const [name, data] of files) writeFileSync(join(cache, name), data);
  writeKernelState(root, 'mount', { directory });
}

export function unmountVolume(root: string, device: BlockDevice): void {
  const cache = pageCacheDirectory(root);
  const flush = createFlusher(root, device);
  for (const name of readdirSync(cache)) flush(name);
  writeKernelState(root, 'mount', undefined);
  rmSync(cache, { recursive: true });
  device.release(HOLDER);
}

/** Returns a function that writes a file's unsaved changes to the volume, and waits until the volume has them. */
export function createFlusher(root: string, device: BlockDevice): (name: string) => void {
  const stored = replayJournal(device.read(0, device.sizeBytes));
  let { end } = stored;
  return (name) => {
    const current = readFileSync(join(pageCacheDirectory(root), name));
    const change = findFileChange(name, stored.files.get(name), current);
    if (change === undefined) return;
    const record = encodeRecord(end, change);
    device.write(end.offset, record.bytes);
    ({ end } = record);
    stored.files.set(name, current);
  };
}

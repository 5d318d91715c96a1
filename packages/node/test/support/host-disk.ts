/** Simulates the disk of a test host, as the daemon would write and read it. */
import { decodeCibFile, isNewerCibFile } from '@holdfast/cib';
import type { NodeEffect } from '@holdfast/node';
import type { Host } from './hosts.ts';

export type HostDiskEffect = NodeEffect & { readonly kind: `disk-${string}` };

/** Applies a disk effect. Returns the error, or undefined on success. */
export function writeHostDisk(disk: Host['disk'], effect: HostDiskEffect): string | undefined {
  switch (effect.kind) {
    case 'disk-discard':
      disk.prepared = undefined;
      return undefined;
    case 'disk-commit':
      putInForce(disk, disk.prepared);
      return undefined;
    case 'disk-prepare':
      if (disk.fails !== undefined) return disk.fails;
      disk.prepared = effect.text;
      disk.isPreparedKept = effect.isKept;
      return undefined;
    case 'disk-store':
      if (disk.fails !== undefined) return disk.fails;
      putInForce(disk, effect.text);
      disk.replaced = [...new Set([...disk.replaced, ...(effect.replaced ?? [])])];
      disk.isReplacedSeen = effect.isReplacedSeen;
      return undefined;
  }
}

/** Recovers the CIB at startup. A change that was prepared but not decided takes effect for the next daemon. */
export function takePreparedCib(disk: Host['disk']): void {
  const read = decodeCibFile(disk.prepared ?? '');
  if (disk.isPreparedKept && read.ok && isNewerCibFile(read.value, disk))
    putInForce(disk, disk.prepared);
  disk.prepared = undefined;
}

function putInForce(disk: Host['disk'], text = ''): void {
  const read = decodeCibFile(text);
  if (!read.ok) throw new Error('there is nothing to put in force');
  Object.assign(disk, { ...read.value, text, prepared: undefined });
}

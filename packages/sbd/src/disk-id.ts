/** Identifies a shared disk across hosts by the UUID in its header. */
import { setTimeout as sleep } from 'node:timers/promises';
import { openSbdDisk } from './disk.ts';
import type { SbdHeader } from './format.ts';

const READ_MS_MAX = 3000;

/** Returns null for a header of format 2.0, which has no UUID. */
export function sbdHeaderUuid({ uuid }: SbdHeader): string | null {
  return uuid.every((byte) => byte === 0) ? null : Buffer.from(uuid).toString('hex');
}

/** Reads a disk's UUID. Returns null if the disk has no UUID, cannot be read, or does not respond in time. */
export async function readSbdDiskUuid(path: string): Promise<string | null> {
  const read = async (): Promise<string | null> => {
    const disk = await openSbdDisk(path);
    if (!disk.ok) return null;
    await disk.value.close().catch(() => undefined);
    return sbdHeaderUuid(disk.value.header);
  };
  return Promise.race([read(), sleep(READ_MS_MAX, null, { ref: false })]);
}

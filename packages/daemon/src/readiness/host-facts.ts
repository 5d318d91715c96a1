/** Reads the free space and the enabled units of this host in the background, so that a hanging disk delays no client. */
import { readdir, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { monotonicNow, nextSpaceTrend, type SpaceTrend } from '@holdfast/base';
import { within } from '@holdfast/base/time-limit';
import { diskSpace, HOST_DIRECTORIES, type HostFacts } from '@holdfast/findings/producers';

const AGE_MS_MAX = 5000;
const WAIT_MS_MAX = 200;

/** Returns a function that resolves with the latest facts. At most one system call is in progress. */
export function hostFactsReader(root: string, node: string): () => Promise<HostFacts> {
  let facts: HostFacts = { node, disks: [], bootUnits: null };
  let dueAt = 0;
  const trends = new Map<string, SpaceTrend>();
  const read = async (): Promise<void> => {
    dueAt = Infinity;
    const disks = [];
    for (const path of HOST_DIRECTORIES.map((each) => join(root, each)))
      for (const disk of diskSpace(path, await statfs(path).catch(() => undefined))) {
        const trend = nextSpaceTrend(trends.get(path), {
          atMs: monotonicNow(),
          freeBytes: disk.freeBytes,
        });
        trends.set(path, trend);
        disks.push({ ...disk, daysLeft: trend.daysLeft });
      }
    facts = { node, disks, bootUnits: await enabledUnits(root) };
    dueAt = monotonicNow() + AGE_MS_MAX;
  };
  return async () => {
    if (monotonicNow() >= dueAt) await within(read(), WAIT_MS_MAX);
    return facts;
  };
}

/** Only the target of the conflicting units is read. `unitsAtBoot` is synchronous, and would hang with the disk. */
function enabledUnits(root: string): Promise<readonly string[] | null> {
  return readdir(join(root, 'etc/systemd/system/multi-user.target.wants')).catch(() => null);
}

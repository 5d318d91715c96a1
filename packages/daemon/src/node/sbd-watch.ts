/** Builds this node's announcement of its shared disks, and reports the members that do not watch theirs. */
import type { Configuration } from '@holdfast/cib';
import { sbdWatchFindings } from '@holdfast/controller';
import { type SbdAnnouncement, type SbdDiskId, unwatchedSbdPaths } from '@holdfast/fencing';
import type { NodeMachine } from '@holdfast/node';
import { readSbdDiskUuid } from '@holdfast/sbd';

/** Limits the size of the offer, and the number of disks that are opened at startup. */
const NAMED_DISKS_MAX = 12;

export async function ownSbdAnnouncement(
  watched: readonly SbdDiskId[],
  configuration: Configuration,
): Promise<SbdAnnouncement> {
  const named = unwatchedSbdPaths(watched, configuration)
    .slice(0, NAMED_DISKS_MAX)
    .map(async (path) => ({ path, uuid: await readSbdDiskUuid(path) }));
  return { watched, named: await Promise.all(named) };
}

export function sbdWatchWarnings({ controller }: NodeMachine): readonly string[] {
  return [...sbdWatchFindings(controller)].flatMap(([name, { problems, isUnfenceable }]) => [
    ...problems,
    ...(isUnfenceable ? [`${name} is being kept in standby because no device can fence it`] : []),
  ]);
}

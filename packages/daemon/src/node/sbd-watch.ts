/** Builds this node's announcement of its shared disks, and applies the announcements of all members. */
import type { Configuration } from '@holdfast/cib';
import { isSbdFencePointless, sbdAnnouncementOf, sbdWatchFindings } from '@holdfast/controller';
import {
  everyFenceDevice,
  type FenceAgentRun,
  isSbdFenceDevice,
  type SbdAnnouncement,
  sbdDevicePaths,
  type SbdDiskId,
} from '@holdfast/fencing';
import type { NodeMachine } from '@holdfast/node';
import { readSbdDiskUuid } from '@holdfast/sbd';

/** Limits the size of the offer, and the number of disks that are opened at startup. */
const NAMED_DISKS_MAX = 12;

export async function ownSbdAnnouncement(
  watched: readonly SbdDiskId[],
  configuration: Configuration,
): Promise<SbdAnnouncement> {
  const paths = everyFenceDevice(configuration)
    .filter(({ device }) => isSbdFenceDevice(device))
    .flatMap(({ device }) => sbdDevicePaths(device.parameters))
    .filter((path) => watched.every((disk) => disk.path !== path));
  const named = [...new Set(paths)]
    .slice(0, NAMED_DISKS_MAX)
    .map(async (path) => ({ path, uuid: await readSbdDiskUuid(path) }));
  return { watched, named: await Promise.all(named) };
}

export function withWatchedSbdDisks(
  { controller }: NodeMachine,
  run: FenceAgentRun,
): FenceAgentRun {
  if (!isSbdFenceDevice(run)) return run;
  if (run.isDrill !== true && isSbdFencePointless(controller, run.target)) {
    const sbdRefusal = `no node in this partition is monitoring the shared disks, so none could take over from ${run.target}; correct /etc/holdfast/sbd on this node and restart Holdfast`;
    return { ...run, sbdRefusal };
  }
  const announced = sbdAnnouncementOf(controller, run.target);
  return announced === undefined ? run : { ...run, sbdWatched: announced.watched };
}

export function sbdWatchWarnings({ controller }: NodeMachine): readonly string[] {
  return [...sbdWatchFindings(controller)].flatMap(([name, { problems, isUnfenceable }]) => [
    ...problems,
    ...(isUnfenceable ? [`${name} is being kept in standby because no device can fence it`] : []),
  ]);
}

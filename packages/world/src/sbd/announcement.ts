/** Builds the announcement of a simulated daemon's shared disks. */
import { readCibElement, type XmlElement } from '@holdfast/cib';
import { type SbdAnnouncement, type SbdDiskId, unwatchedSbdPaths } from '@holdfast/fencing';
import type { SharedDisks } from './disks.ts';

/** Returns undefined in a cluster that does not use SBD, where the announcement has no effect. */
export function sbdAnnouncement(
  node: string,
  disks: SharedDisks,
  watched: readonly SbdDiskId[],
  cib: XmlElement,
): SbdAnnouncement | undefined {
  const paths = unwatchedSbdPaths(watched, readCibElement(cib).cib.configuration);
  if (disks.header === undefined && paths.length === 0) return undefined;
  return { watched, named: paths.map((path) => disks.identify(node, path)) };
}

/** Parses a CIB version received from another member. */
import { parseCibVersion, type CibVersion } from '@holdfast/cib';

/** Parses a version. Members send only valid ones; anything else is treated as the oldest possible version. */
export function readCibVersionText(text: string): CibVersion {
  const read = parseCibVersion(text);
  return read.ok ? read.value : { adminEpoch: 0, epoch: 0, numUpdates: 0 };
}

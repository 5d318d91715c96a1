/**
 * Converts the files of earlier releases when the daemon starts, so that all other code reads one format.
 *
 * A step recognizes old data by its content, replaces one file at a time atomically, and removes a file only after its
 * content is stored elsewhere. The next start therefore completes an interrupted migration. The result is format 6.
 */
import { join } from 'node:path';
import { errorMessage } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { migrateDecisions, migrateFenceHistory, migrateRehearsal } from './history.ts';
import { migrateSetups } from './setups.ts';

export type StoredDataPlaces = {
  /** The root of the host's file system. */
  readonly root: string;
  /** The daemon's state directory. */
  readonly state: string;
};

/** Returns a message for each failed step. No decision of the cluster depends on a step, so the daemon starts anyway. */
export function migrateStoredData(
  { root, state }: StoredDataPlaces,
  cib: XmlElement,
): readonly string[] {
  const trouble: string[] = [];
  for (const [what, step, path] of [
    ['the fencing history', migrateFenceHistory, join(state, 'fences.json')],
    ['the scheduler decisions', migrateDecisions, join(state, 'decisions')],
    ['the last rehearsal', migrateRehearsal, join(state, 'rehearsal.json')],
    ['the unfinished setups', migrateSetups, root],
  ] as const) {
    try {
      step(path, cib);
    } catch (cause) {
      trouble.push(
        `could not convert ${what} of an earlier release: ${errorMessage(cause)}; the next start tries again`,
      );
    }
  }
  return trouble;
}

/**
 * Converts the files of earlier releases when the daemon starts, so that all other code reads one format.
 *
 * A step recognizes old data by its content, replaces one file at a time atomically, and removes a file only after its
 * content is stored elsewhere. The next start therefore completes an interrupted migration. The result is format 6.
 */
import { errorMessage } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { migrateDecisions, migrateFenceHistory } from './history.ts';
import { migrateSetups } from './setups.ts';

export type StoredDataPlaces = {
  /** The root of the host's file system. */
  readonly root: string;
  readonly fenceHistory: string;
  readonly decisions: string;
};

/** Returns a message for each failed step. No decision of the cluster depends on a step, so the daemon starts anyway. */
export function migrateStoredData(places: StoredDataPlaces, cib: XmlElement): readonly string[] {
  const trouble: string[] = [];
  const attempt = (what: string, step: () => void): void => {
    try {
      step();
    } catch (cause) {
      trouble.push(
        `could not convert ${what} of an earlier release: ${errorMessage(cause)}; the next start tries again`,
      );
    }
  };
  attempt('the fencing history', () => {
    migrateFenceHistory(places.fenceHistory);
  });
  attempt('the scheduler decisions', () => {
    migrateDecisions(places.decisions);
  });
  attempt('the unfinished setups', () => {
    migrateSetups(places.root, cib);
  });
  return trouble;
}

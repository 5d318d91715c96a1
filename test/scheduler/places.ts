/** Paths of the recorded cases and the programs that read them, which are located next to the checkout. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { GOLDEN, missing, SHARED } from '@holdfast/base/test/needs.js';

export const ROOT = fileURLToPath(new URL('../../../', import.meta.url));

export const CASES = join(SHARED, 'cases/scheduler');
/** Small clusters, each with the output of the current and of the installed Pacemaker version. */
export const EXAMPLES = join(SHARED, 'cases/scheduler-examples');
export const SCORER = join(SHARED, 'tools/score-scheduler.mjs');
export const SCHEDULER = join(ROOT, 'packages/scheduler/dist/simulate.js');
export const FLOOR = join(ROOT, 'test/scheduler/floor.json');

/** The reason for skipping tests that need the shared cases, or false if they are available. */
export const skip = missing({ shared: ['cases/scheduler', 'tools/score-scheduler.mjs'] });
export const ABSENT = `nothing was looked at: ${skip || 'nothing is missing'}`;

/** Directories of recorded CIBs: the project's own and the shared ones. */
export const COLLECTIONS = [
  { name: 'golden', folder: join(GOLDEN, 'scheduler/xml'), skip: false },
  { name: 'given', folder: join(CASES, 'xml'), skip },
] as const;

export function hasCases(): boolean {
  return skip === false;
}

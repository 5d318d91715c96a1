/** The collections of recorded scheduler runs. Each has the directories `xml`, `dot`, `scores` and `summary`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GOLDEN, missing, ROOT } from './needs.ts';
import { casesPath, schedulerCaseNames } from './third-party.ts';

/** Its keys are the cases of Pacemaker's suite that must keep passing. A checkout has further cases. */
export const SCHEDULER_FLOOR = join(ROOT, 'test/scheduler/floor.json');

export type SchedulerCollection = {
  readonly name: string;
  readonly skip: string | false;
  readonly directory: () => string;
  readonly caseNames: () => readonly string[];
};

export const GOLDEN_CASES: SchedulerCollection = {
  name: 'golden',
  skip: false,
  directory: () => join(GOLDEN, 'scheduler'),
  caseNames: () => schedulerCaseNames(GOLDEN_CASES.directory()),
};

export const PACEMAKER_CASES: SchedulerCollection = {
  name: 'Pacemaker',
  skip: missing({ cases: ['pacemaker'] }),
  directory: () => casesPath('pacemaker'),
  caseNames: () => Object.keys(JSON.parse(readFileSync(SCHEDULER_FLOOR, 'utf8')) as object),
};

export const SCHEDULER_COLLECTIONS = [GOLDEN_CASES, PACEMAKER_CASES] as const;

export function readSchedulerCase(directory: string, name: string, kind: string): string {
  return readFileSync(join(directory, kind, `${name}.${kind}`), 'utf8');
}

export function cibsOf(
  collection: SchedulerCollection,
): readonly { readonly name: string; readonly text: string }[] {
  const directory = collection.directory();
  return collection
    .caseNames()
    .map((name) => `${name}.xml`)
    .sort()
    .map((name) => ({ name, text: readFileSync(join(directory, 'xml', name), 'utf8') }));
}

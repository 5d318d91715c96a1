/** Selects the recorded clusters for which the installed Pacemaker version still produces the recorded result. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GOLDEN } from '@holdfast/base/test/needs.js';
import { readSchedulerCase } from '@holdfast/base/test/scheduler-cases.js';
import { casesPath, schedulerCaseNames } from '@holdfast/base/test/third-party.js';
import { formatXml, parseXml } from '@holdfast/cib';
import { loosen, tighten, type Tree } from '../tree.ts';
import { speakOlder } from './dialect.ts';
import { judge, type Level, LEVELS } from './judge.ts';
import { askReference, type Outcome } from './reference.ts';

/** Small clusters, each with the output of the current and of the installed Pacemaker version. */
const EXAMPLES = join(GOLDEN, 'scheduler-examples');

/** Execution date for inputs that have none. It is later than most operation histories. */
export const NOW_SECONDS = 1_700_000_000;

export type Base = {
  readonly name: string;
  readonly root: Tree;
  /** Directory of the example, or undefined if the case belongs to the recorded suite. */
  readonly examplesOf: string | undefined;
};

/** Returns all recorded clusters, translated to the syntax of the installed version. */
export function recorded(): readonly Base[] {
  const directory = casesPath('pacemaker');
  const names = new Set(schedulerCaseNames(directory));
  return basesIn(join(directory, 'xml'), undefined).filter(({ name }) => names.has(name));
}

/** Returns the small example clusters, which are suitable for many simultaneous changes. */
export function examples(): readonly Base[] {
  return basesIn(EXAMPLES, EXAMPLES);
}

function basesIn(folder: string, examplesOf: string | undefined): readonly Base[] {
  return readdirSync(folder)
    .filter((file) => file.endsWith('.xml'))
    .sort()
    .flatMap((file) => {
      const read = parseXml(readFileSync(join(folder, file), 'utf8'));
      if (!read.ok) return [];
      const root = loosen(read.value);
      speakOlder(root);
      if (!root.attributes.has('execution-date')) {
        root.attributes.set('execution-date', String(NOW_SECONDS));
      }
      return [{ name: file.slice(0, -'.xml'.length), root, examplesOf }];
    });
}

export function textOf(root: Tree): string {
  return formatXml(tighten(root));
}

/**
 * Returns the comparison levels at which the installed version reproduces the recorded result. Returns none if it
 * rejects the input or schedules different actions.
 */
export async function trustedLevels(base: Base, folder: string): Promise<readonly Level[]> {
  if (base.examplesOf !== undefined) return isTheSameStill(base) ? LEVELS : [];
  const said = await askReference({ text: textOf(base.root), folder });
  if (said === undefined) return [];
  const differing = new Set(judge(outcomeOf(base.name), said).map(({ level }) => level));
  return differing.has('action') ? [] : LEVELS.filter((level) => !differing.has(level));
}

/** Returns true if both versions give the same output for an example. Its `.out` file contains one after the other. */
function isTheSameStill({ name, examplesOf = '' }: Base): boolean {
  const text = readFileSync(join(examplesOf, `${name}.out`), 'utf8').replace(/pcmk__\w+: /g, '');
  const [newer = '', older = ''] = text.replace('--HEAD', '').split('--2.1.5');
  return newer.trim() === older.trim();
}

function outcomeOf(name: string): Outcome {
  const directory = casesPath('pacemaker');
  const read = (kind: string): string => readSchedulerCase(directory, name, kind);
  return { dot: read('dot'), scores: read('scores'), summary: read('summary') };
}

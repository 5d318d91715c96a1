/** Schedules mutated CIBs. Each must be rejected with an error message or scheduled within a time limit. */
import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { epochMs } from '@holdfast/base';
import {
  cibsOf,
  PACEMAKER_CASES,
  SCHEDULER_COLLECTIONS,
  type SchedulerCollection,
} from '@holdfast/base/test/scheduler-cases.js';
import { checkCases } from '@holdfast/base/test/third-party.js';
import { parseXml, readCib, type XmlElement } from '@holdfast/cib';
import { schedule } from '@holdfast/scheduler';
import { type Mutation, mutate, mutation } from './fuzz-mutate.ts';

/** CPU time limit for one scheduler run. The largest case takes a tenth of it without warm-up. */
export const DECISION_MS_MAX = 5000;

export type Fuzzed = {
  readonly runs: number;
  readonly refused: number;
  /** Description of the first failure, or undefined if there was none. */
  readonly wrong: string | undefined;
  readonly slowestMs: number;
};

/** Returns the trees of all recorded CIBs that are available. */
export function recordedTrees(): readonly XmlElement[] {
  return SCHEDULER_COLLECTIONS.filter(({ skip }) => skip === false).flatMap(treesIn);
}

/** Reports if `recordedTrees` lacks Pacemaker's cases. Returns false if their variable names a wrong path. */
export function checkRecordedTrees(): boolean {
  const { skip } = PACEMAKER_CASES;
  if (skip === false) return checkCases('pacemaker');
  process.stderr.write(`Only the golden cases are mutated. A full run ${skip}.\n`);
  return true;
}

export function treesIn(collection: SchedulerCollection): readonly XmlElement[] {
  return cibsOf(collection).flatMap(({ text }) => {
    const read = parseXml(text);
    return read.ok ? [read.value] : [];
  });
}

type Plan = {
  readonly runs: number;
  readonly seed: number;
  /** The CIBs to mutate. Defaults to all recorded CIBs. */
  readonly trees?: readonly XmlElement[];
};

/** Schedules `runs` mutated CIBs generated from `seed`. Calls `begin` with each text before it is parsed. */
export async function fuzz(
  { runs, seed, trees = recordedTrees() }: Plan,
  begin: (text: string) => void = () => undefined,
): Promise<Fuzzed> {
  let tried = 0;
  let refused = 0;
  let slowestMs = 0;
  const drawn = fc.tuple(
    fc.nat({ max: trees.length - 1 }),
    fc.array(mutation, { minLength: 1, maxLength: 6 }),
  );
  const isDecided = fc.property(drawn, ([index, mutations]: [number, Mutation[]]) => {
    const tree = trees[index];
    if (tree === undefined) return;
    const text = mutate(tree, mutations);
    tried += 1;
    begin(text);
    const before = process.cpuUsage();
    const read = readCib(text);
    if (read.ok) schedule({ cib: read.value.cib, now: epochMs(1_700_000_000_000) });
    else refused += 1;
    const { user, system } = process.cpuUsage(before);
    const ms = (user + system) / 1000;
    slowestMs = Math.max(slowestMs, ms);
    if (ms > DECISION_MS_MAX) throw new Error(`took ${ms.toFixed(0)} ms of CPU`);
  });
  const endOnFailure = process.env['FUZZ_SHRINK'] === undefined;
  const wrong = await fc
    .assert(isDecided, { numRuns: runs, seed, endOnFailure })
    .then(() => undefined, inspect);
  return { runs: tried, refused, wrong, slowestMs };
}

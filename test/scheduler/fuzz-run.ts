/** Schedules mutated CIBs. Each must be rejected with an error message or scheduled within a time limit. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { epochMs } from '@holdfast/base';
import { parseXml, readCib, type XmlElement } from '@holdfast/cib';
import { schedule } from '@holdfast/scheduler';
import { type Mutation, mutate, mutation } from './fuzz-mutate.ts';
import { COLLECTIONS } from './places.ts';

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
function recordedTrees(): readonly XmlElement[] {
  return COLLECTIONS.flatMap(({ folder, skip }) => (skip === false ? treesIn(folder) : []));
}

export function treesIn(folder: string): readonly XmlElement[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith('.xml'))
    .sort()
    .flatMap((name) => {
      const read = parseXml(readFileSync(join(folder, name), 'utf8'));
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
export function fuzz(
  { runs, seed, trees = recordedTrees() }: Plan,
  begin: (text: string) => void = () => undefined,
): Fuzzed {
  let refused = 0;
  let slowestMs = 0;
  const drawn = fc.tuple(
    fc.nat({ max: trees.length - 1 }),
    fc.array(mutation, { minLength: 1, maxLength: 6 }),
  );
  const result = fc.check(
    fc.property(drawn, ([index, mutations]: [number, Mutation[]]) => {
      const tree = trees[index];
      if (tree === undefined) return;
      const text = mutate(tree, mutations);
      begin(text);
      const before = process.cpuUsage();
      const read = readCib(text);
      if (read.ok) schedule({ cib: read.value.cib, now: epochMs(1_700_000_000_000) });
      else refused += 1;
      const { user, system } = process.cpuUsage(before);
      const ms = (user + system) / 1000;
      slowestMs = Math.max(slowestMs, ms);
      if (ms > DECISION_MS_MAX) throw new Error(`took ${ms.toFixed(0)} ms of CPU`);
    }),
    { numRuns: runs, seed, endOnFailure: process.env['FUZZ_SHRINK'] === undefined },
  );
  const { errorInstance } = result;
  const why = errorInstance instanceof Error ? (errorInstance.stack ?? errorInstance.message) : '';
  const wrong = result.failed ? `${fc.defaultReportMessage(result)}\n${why}` : undefined;
  return { runs: result.numRuns, refused, wrong, slowestMs };
}

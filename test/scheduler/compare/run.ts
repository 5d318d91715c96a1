/** Compares many random inputs, two at a time, and groups the differences by kind. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { prng } from '@holdfast/base';
import type { Tree } from '../tree.ts';
import { type Base, trustedLevels } from './bases.ts';
import { changed, draw, type Drawn } from './change.ts';
import { compare, type Compared } from './compare.ts';
import { type Difference, type Level, LEVELS } from './judge.ts';
import { kindOf } from './kinds.ts';
import { knownInput } from './known.ts';
import { fewerChanges, fewerElements } from './minimise.ts';

export type Finding = {
  readonly kind: string;
  count: number;
  readonly base: string;
  readonly seed: number;
  readonly changes: readonly string[];
  readonly differences: readonly Difference[];
  readonly smallest: Tree;
};

export type Report = {
  readonly runs: number;
  readonly refused: number;
  readonly same: number;
  readonly known: ReadonlyMap<string, number>;
  readonly findings: readonly Finding[];
};

export type Plan = {
  readonly bases: readonly Base[];
  readonly folder: string;
  readonly runs: number;
  readonly seed: number;
  readonly changesMax: number;
  /** Whether to also remove elements, which takes several hundred scheduler runs for each difference. */
  readonly isMinimised: boolean;
  /** Called with the first finding of each kind, as soon as it has been minimized. */
  readonly onFinding: (finding: Finding) => void;
};

const AT_ONCE = 2;

type Tally = {
  refused: number;
  same: number;
  readonly known: Map<string, number>;
  readonly findings: Map<string, Finding>;
  /** For each base cluster, the levels at which the installed version reproduces the recorded result. */
  readonly trusted: Map<string, Promise<readonly Level[]>>;
};

export async function runAll(plan: Plan): Promise<Report> {
  const tally: Tally = {
    refused: 0,
    same: 0,
    known: new Map(),
    findings: new Map(),
    trusted: new Map(),
  };
  let next = 0;
  const work = async (name: string): Promise<void> => {
    const folder = join(plan.folder, name);
    mkdirSync(folder);
    while (next < plan.runs) {
      next += 1;
      await runOne({ ...plan, folder, seed: plan.seed + next - 1 }, tally);
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, (_, index) => work(`worker-${index}`)));
  const { refused, same, known } = tally;
  return { runs: plan.runs, refused, same, known, findings: [...tally.findings.values()] };
}

async function runOne(plan: Plan, tally: Tally): Promise<void> {
  const { bases, folder, seed } = plan;
  const base = bases[prng(seed).below(bases.length)];
  if (base === undefined) return;
  const drawn = draw(seed * 7919, plan.changesMax);
  const levels = await levelsOf(base, folder, tally);
  const ask = (root: Tree, among: readonly Level[] = LEVELS): Promise<Compared> =>
    compare({ root, folder, levels: levels.filter((level) => among.includes(level)) });
  const first = await ask(changed(base, drawn));
  if (first.kind === 'refused' || levels.length === 0) tally.refused += 1;
  else if (first.kind === 'same') tally.same += 1;
  else if (first.kind === 'known') count(tally.known, first.name);
  else await examine({ plan, base, drawn, ask }, first.differences, tally);
}

function levelsOf(base: Base, folder: string, tally: Tally): Promise<readonly Level[]> {
  const found = tally.trusted.get(base.name) ?? trustedLevels(base, folder);
  tally.trusted.set(base.name, found);
  return found;
}

type Suspect = {
  readonly plan: Plan;
  readonly base: Base;
  readonly drawn: readonly Drawn[];
  readonly ask: (root: Tree, among?: readonly Level[]) => Promise<Compared>;
};

/** Reduces a difference and files it under its kind. Each one is minimized, because one kind can have several causes. */
async function examine(
  { plan, base, drawn, ask }: Suspect,
  found: readonly Difference[],
  tally: Tally,
): Promise<void> {
  const differs = async (root: Tree): Promise<boolean> => (await ask(root)).kind === 'different';
  const left = await fewerChanges(base, drawn, differs);
  const root = changed(base, left);
  const again = await ask(root);
  const differences = again.kind === 'different' ? again.differences : found;
  const kind = kindOf(differences);
  const finding = {
    ...{ kind, count: 1, base: base.name, seed: plan.seed, differences },
    changes: left.map(({ change }) => change.name),
    smallest: root,
  };
  const told = plan.isMinimised ? await smallestOf(finding, ask) : finding;
  const name = knownInput(told.smallest, told.differences);
  const before = tally.findings.get(kind);
  if (name !== undefined) count(tally.known, name);
  else if (before !== undefined) before.count += 1;
  else {
    tally.findings.set(kind, told);
    plan.onFinding(told);
  }
}

async function smallestOf(finding: Finding, ask: Suspect['ask']): Promise<Finding> {
  const { kind } = finding;
  const upTo = LEVELS.slice(0, LEVELS.findIndex((level) => kind.startsWith(level)) + 1);
  const smallest = await fewerElements(finding.smallest, async (smaller) => {
    const answer = await ask(smaller, upTo);
    return answer.kind === 'different' && kindOf(answer.differences) === kind;
  });
  const last = await ask(smallest);
  return last.kind === 'different'
    ? { ...finding, differences: last.differences, smallest }
    : finding;
}

function count(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}

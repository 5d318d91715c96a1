/** Requests explanations in many clusters, and counts the false statements by kind. */
import { prng } from '@holdfast/base';
import type { ExplanationLine } from '@holdfast/scheduler';
import { draw, changed } from '../compare/change.ts';
import { recordedTrees } from '../fuzz-run.ts';
import { loosen, type Tree } from '../tree.ts';
import { answersAbout } from './answers.ts';
import { readClaims } from './claims.ts';
import { Experiment } from './experiment.ts';
import { judge } from './judge.ts';
import type { Verdict } from './verdict.ts';

/** Maximum number of resources to explain per cluster. Covering many clusters is better than covering one in depth. */
const ASKED_MAX = 5;
/** Maximum number of XML elements. A larger CIB takes as long as hundreds of small ones. */
const ELEMENTS_MAX = 400;

export type JudgedLine = { readonly line: string; readonly verdict: Verdict };

export type JudgedAnswer = {
  readonly seed: number;
  readonly subject: string;
  readonly isOfNode: boolean;
  /** The short explanation and that of `--all`. */
  readonly texts: readonly [short: string, all: string];
  /** One entry per claim, so a line that makes several claims appears several times. */
  readonly lines: readonly JudgedLine[];
};

export function recordedClusters(): readonly Tree[] {
  return recordedTrees()
    .map(loosen)
    .filter((root) => sizeOf(root) <= ELEMENTS_MAX);
}

function sizeOf({ children }: Tree): number {
  return children.reduce((sum, child) => sum + ('kind' in child ? 0 : sizeOf(child)), 1);
}

/** Returns the recorded cluster for a seed. For odd seeds, random changes are applied to it. */
export function clusterOf(clusters: readonly Tree[], seed: number): Tree {
  const root = clusters[prng(seed).below(clusters.length)];
  if (root === undefined) throw new Error('there are no recorded clusters');
  const base = { name: String(seed), root, examplesOf: undefined };
  return changed(base, seed % 2 === 0 ? [] : draw(seed, 3));
}

/** Checks the explanations for several resources of a cluster and for one of its unavailable nodes. */
export function checkCluster(root: Tree, seed: number): readonly JudgedAnswer[] {
  const experiment = new Experiment(root);
  const { resources, nodes, isUsable } = experiment.before;
  const chance = prng(seed);
  const drawn = (from: readonly string[], count: number): readonly string[] => {
    const left = [...from];
    return from.slice(0, count).flatMap(() => left.splice(chance.below(left.length), 1));
  };
  const unusable = nodes.filter((name) => !isUsable(name));
  const subjects = [...drawn(resources, ASKED_MAX), ...drawn(unusable, 1)];
  return subjects.map((subject, index) => {
    const [short, all] = answersAbout(root, subject);
    const texts = [textOf(short), textOf(all)] as const;
    const lines = [short, all].flatMap((answer) => judgeAnswer(experiment, answer));
    const isOfNode = index >= Math.min(resources.length, ASKED_MAX);
    return { seed, subject, isOfNode, texts, lines };
  });
}

function textOf(lines: readonly ExplanationLine[]): string {
  return lines.map(({ text }) => `${text}\n`).join('');
}

export function judgeAnswer(
  experiment: Experiment,
  lines: readonly ExplanationLine[],
): readonly JudgedLine[] {
  const claims = readClaims(lines);
  return claims.map((claim) => ({ line: claim.line, verdict: judge(experiment, claim, claims) }));
}

/** Computes the health of a node (A4.3). */
import { parseCibScore } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import { addRawScores } from './allowed-nodes.ts';

/** Returns the sum of all attributes that start with `#health`. `worst` is 1 for green, 0 for yellow and -1 for red. */
export function nodeHealthStatusOf(
  { options }: Cluster,
  node: ClusterNode,
): { readonly score: number; readonly worst: number } {
  let score = options.healthBase;
  let worst = 1;
  for (const [name, value] of node.attributes) {
    if (!name.startsWith('#health')) continue;
    const own = healthScore(options, value);
    if (own === undefined) continue;
    score = addRawScores(score, own);
    worst = Math.min(worst, gradeOf(value, own));
  }
  return { score, worst };
}

function gradeOf(text: string, score: number): number {
  switch (text.toLowerCase()) {
    case 'red':
      return -1;
    case 'yellow':
      return 0;
    case 'green':
      return 1;
    default:
      return Math.sign(score);
  }
}

function healthScore(options: Cluster['options'], text: string): number | undefined {
  switch (text.toLowerCase()) {
    case 'red':
      return options.healthRed;
    case 'yellow':
      return options.healthYellow;
    case 'green':
      return options.healthGreen;
    default:
      return parseCibScore(text);
  }
}

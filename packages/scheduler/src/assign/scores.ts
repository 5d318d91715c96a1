/** Prints the score lines at the time of each assignment decision (A4.13). */
import { type ClusterResource, stableMergeSort } from '@holdfast/status';
import type { SchedulerWork } from '../work/work.ts';

const LIMIT = 1_000_000;

export function formatAssignmentScore(score: number): string {
  if (score >= LIMIT) return 'INFINITY';
  return score <= -LIMIT ? '-INFINITY' : String(score);
}

/**
 * Prints the node scores of a resource and all its descendants, labeled with the variant of the resource being
 * assigned.
 */
export function printAssignmentScores(
  { scores, cluster }: SchedulerWork,
  resource: ClusterResource,
): void {
  if (scores === undefined) return;
  print(
    scores,
    resource,
    `pcmk__${resource.variant}_assign`,
    new Map(cluster.nodes.map((node, index) => [node.id, index])),
  );
}

function print(
  lines: string[],
  resource: ClusterResource,
  label: string,
  rank: ReadonlyMap<string, number>,
): void {
  if (resource.isRemoved) return;
  const entries = stableMergeSort(
    [...resource.allowed.values()],
    (a, b) => (rank.get(a.node.id) ?? 0) - (rank.get(b.node.id) ?? 0),
  );
  for (const { node, score } of entries) {
    lines.push(
      `${label}: ${resource.id} allocation score on ${node.name}: ${formatAssignmentScore(score)}`,
    );
  }
  for (const child of resource.children) print(lines, child, label, rank);
}

/** The order in which resources are assigned when node capacity is limited (A4.11.5). */
import {
  type AllowedNodes,
  type ClusterNode,
  type ClusterResource,
  currentNode,
  newAllowedNode,
  stableMergeSort,
} from '@holdfast/status';
import type { SchedulerWork } from '../work/work.ts';
import { withColocationScores } from './merge.ts';
import { sortAllowedNodes } from './nodes.ts';

const INFINITE = 1_000_000;

export function inAssignmentOrder(work: SchedulerWork): ClusterResource[] {
  const { cluster } = work;
  const all: AllowedNodes = new Map(cluster.nodes.map((node) => [node.id, newAllowedNode(node)]));
  const nodes = sortAllowedNodes(cluster, all, undefined).map(({ node }) => node);
  const tables = new Map<ClusterResource, AllowedNodes>();
  const tableOf = (resource: ClusterResource): AllowedNodes => {
    let table = tables.get(resource);
    if (table === undefined) {
      table = withColocationScores(work, ownTable(resource), {
        source: resource,
        via: undefined,
        factor: 1,
        target: resource,
        followsPrimaries: true,
      });
      tables.set(resource, table);
    }
    return table;
  };
  return stableMergeSort(cluster.resources, (a, b) => compare(a, b, { nodes, tableOf }));
}

/**
 * Returns the initial node scores. A group starts from its last member, whose colocations bring in the scores of the
 * other members.
 */
function ownTable({ variant, children, allowed }: ClusterResource): AllowedNodes {
  return variant === 'group' ? (children.at(-1)?.allowed ?? allowed) : allowed;
}

type Basis = {
  readonly nodes: readonly ClusterNode[];
  readonly tableOf: (resource: ClusterResource) => AllowedNodes;
};

function compare(a: ClusterResource, b: ClusterResource, { nodes, tableOf }: Basis): number {
  if (a.priority !== b.priority) return b.priority - a.priority;
  const [left, right] = [tableOf(a), tableOf(b)];
  const here = scoreAt(right, currentNode(b)) - scoreAt(left, currentNode(a));
  if (here !== 0) return here;
  for (const node of nodes) {
    const difference = scoreAt(right, node) - scoreAt(left, node);
    if (difference !== 0) return difference;
  }
  return 0;
}

function scoreAt(table: AllowedNodes, node: ClusterNode | undefined): number {
  const entry = node === undefined ? undefined : table.get(node.id);
  return entry?.score ?? -INFINITE;
}

/** Collects the failed operations that are relevant to an explanation, with their exit reasons. */
import type { NodeName } from '@holdfast/base';
import {
  type Cluster,
  type ClusterResource,
  type FailedOperation,
  failedOperationText,
  primitivesOf,
} from '@holdfast/status';
import { type DecisionCause, removalsOf, stating } from './cause.ts';
import { cleanupRemedy } from './remedies.ts';

/** The same failure on one or more nodes. */
export type ExplainedFailure = {
  readonly resource: string;
  readonly operationKey: string;
  readonly nodes: readonly NodeName[];
  /** The exit code or status, and the exit reason. */
  readonly text: string;
  readonly hasReason: boolean;
  /** The command that clears the failure. */
  readonly cleanup: string;
};

/** Returns the failures of the resource itself, and those of other resources that `causes` refer to. */
export function explainedFailures(
  cluster: Cluster,
  resource: ClusterResource,
  causes: readonly DecisionCause[],
): readonly ExplainedFailure[] {
  const removals = removalsOf(causes);
  const own = new Set(primitivesOf(resource).map(({ xmlId }) => xmlId));
  const counted = new Set(removals.flatMap((each) => (each.kind === 'failures' ? each.of : [])));
  const keys = new Set(removals.flatMap((each) => (each.kind === 'operation' ? each.key : [])));
  const failedProbes =
    keys.size === 0 ? [] : cluster.resources.flatMap(primitivesOf).flatMap(failedProbesOf);
  const relevant = [
    ...failedProbes.filter(({ entry }) => keys.has(entry.operationKey)),
    ...cluster.failures.filter(
      ({ resource: { xmlId }, entry }) =>
        own.has(xmlId) || counted.has(xmlId) || keys.has(entry.operationKey),
    ),
  ];
  const grouped = new Map<string, ExplainedFailure>();
  for (const { resource: failed, node, entry } of relevant) {
    const { operationKey, exitReason } = entry;
    const text = failedOperationText(entry);
    const key = `${operationKey} ${text}`;
    grouped.set(key, {
      ...{ resource: failed.xmlId, operationKey, text, hasReason: exitReason !== '' },
      nodes: [...new Set([...(grouped.get(key)?.nodes ?? []), node.name])].sort(),
      cleanup: cleanupRemedy(failed).remedy ?? '',
    });
  }
  return [...grouped.values()];
}

function failedProbesOf(resource: ClusterResource): readonly FailedOperation[] {
  return [...resource.masked].map(([node, entry]) => ({ resource, node, entry }));
}

export function explainedFailureText({ operationKey, nodes, text }: ExplainedFailure): string {
  return `${operationKey} failed on ${nodes.join(', ')}: ${text}`;
}

/** Advises fixing the cause first, because the failure would recur after a cleanup alone. */
export function afterFixText(commands: string): string {
  return `correct the cause, then run: ${commands}`;
}

/** Returns true if the resource has also failed on a node other than `name`. */
export function hasFailedElsewhere(
  { failures }: Cluster,
  { xmlId, masked }: ClusterResource,
  name: NodeName,
): boolean {
  const nodes = failures.filter(({ resource }) => resource.xmlId === xmlId).map(({ node }) => node);
  return [...nodes, ...masked.keys()].some((node) => node.name !== name);
}

export function fenceLimitCause(resource: ClusterResource): DecisionCause {
  const { xmlId } = resource;
  return {
    kind: 'failure',
    id: xmlId,
    ...stating({ kind: 'fence-limit', resource: xmlId }),
    ...cleanupRemedy(resource),
    removals: [{ kind: 'failures', node: undefined, of: xmlId }],
  };
}

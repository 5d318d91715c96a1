/** Finds the failed operation that a node is fenced for. The fencing erases the node's history, so its record keeps a copy. */
import { failedOperationText, parseResourceFenceReason } from '@holdfast/status';
import type { ClusterCommand, FencedFailure } from '../commands.ts';
import { isFailedOperation, resourceBaseName } from '../operations/operation-history.ts';
import type { ReplicatedState } from '../view/replica.ts';

export function findFencedFailure(
  { nodes }: ReplicatedState,
  { target, reason }: ClusterCommand & { kind: 'fence-begin' },
): FencedFailure | undefined {
  // The command has only the scheduler's text, which names the instance of a clone.
  const named = parseResourceFenceReason(reason);
  if (named === undefined) return undefined;
  const resource = resourceBaseName(named);
  const entry = (nodes.get(target)?.history ?? [])
    .filter((record) => resourceBaseName(record.resource) === resource)
    .flatMap(({ ops }) => ops.filter(isFailedOperation))
    .sort((a, b) => a.callId - b.callId)
    .at(-1);
  return entry && { resource, operation: entry.task, reason: failedOperationText(entry) };
}

/**
 * Finds the failed operation that caused a node to be fenced. Fencing erases the node's operation history, so the
 * fencing record keeps a copy of the failure.
 */
import { failedOperationText, parseResourceFenceReason } from '@holdfast/status';
import type { ClusterCommand, FencedFailure } from '../commands.ts';
import { isFailedOperation, resourceBaseName } from '../operations/operation-history.ts';
import type { ReplicatedState } from '../view/replica.ts';

export function findFencedFailure(
  { nodes }: ReplicatedState,
  { target, reason }: ClusterCommand & { kind: 'fence-begin' },
): FencedFailure | undefined {
  // The command carries only the scheduler's description of the reason, which refers to a clone by its instance name.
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

/**
 * Describes resource operations for the log, so that a decision and the results of its operations use the same
 * wording.
 */
import type { NodeName } from '@holdfast/base';
import type { ResourceGraphAction } from './graph.ts';

/** Returns text such as `web monitor every 10000 ms on haone`. */
export function describeOperation(
  { resource, task, intervalMs }: Pick<ResourceGraphAction, 'resource' | 'task' | 'intervalMs'>,
  node: NodeName,
): string {
  return `${resource} ${task}${intervalMs > 0 ? ` every ${intervalMs} ms` : ''} on ${node}`;
}

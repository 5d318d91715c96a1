/**
 * Maintains fail counts, the transient attributes that record how often each operation of a resource has failed on a
 * node (C4.8).
 */
import { addScores, formatScore, INFINITY, type NodeName, score } from '@holdfast/base';
import { parseCibScore } from '@holdfast/cib';
import { attributeNames } from './request.ts';
import { type AttributeTable, newestAttribute, setAttributeAtOnce } from './table.ts';

/**
 * Identifies a failed operation. In `FailedOperation`, `resource` is the resource ID without a clone instance number.
 */
export type FailedOperationKey = { readonly task: string; readonly intervalMs: number };

export type FailedOperation = FailedOperationKey & { readonly resource: string };

const NAME = /^(?:fail-count|last-failure)-(.+?)#(.+)$/;

/** Increments a fail count, or sets it to INFINITY if `isFatal` is true. `at` is the wall clock time in seconds. */
export function incrementFailCountAttribute(
  table: AttributeTable,
  node: NodeName,
  { resource, task, intervalMs }: FailedOperation,
  { isFatal, at }: { readonly isFatal: boolean; readonly at: number },
): void {
  const state = table.nodes.get(node);
  if (state === undefined) return;
  const suffix = `${resource}#${task}_${intervalMs}`;
  const known = newestAttribute(state, `fail-count-${suffix}`) ?? undefined;
  const count = isFatal ? INFINITY : addScores(parseCibScore(known) ?? score(0), score(1));
  setAttributeAtOnce(table, node, `fail-count-${suffix}`, formatScore(count));
  setAttributeAtOnce(table, node, `last-failure-${suffix}`, String(at));
}

/**
 * Clears the fail counts of `resource`, or of all resources if it is null. If `operation` is given, only its fail
 * counts are cleared.
 */
export function clearFailCountAttributes(
  table: AttributeTable,
  node: NodeName,
  resource: string | null,
  operation?: FailedOperationKey,
): void {
  for (const name of attributeNames(table)) {
    const [, of, what] = NAME.exec(name) ?? [];
    if (of === undefined || (resource !== null && of !== resource)) continue;
    if (operation !== undefined && what !== `${operation.task}_${operation.intervalMs}`) continue;
    setAttributeAtOnce(table, node, name, null);
  }
}

/** Returns the resource whose failures an attribute records, or undefined for any other attribute. */
export function resourceOfFailureAttribute(name: string): string | undefined {
  return NAME.exec(name)?.[1];
}

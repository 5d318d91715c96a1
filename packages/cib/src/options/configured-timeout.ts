/** Finds the timeout that the configuration sets for a start or stop. */
import { parseDurationLeniently } from '../model/literals.ts';
import { mergeNvSets } from './merge-nvsets.ts';
import type { Configuration, Primitive } from '../model/model.ts';

export const DEFAULT_OPERATION_TIMEOUT_MS = 20_000;

/** Returns the timeout from the operation or from `op_defaults`, or undefined if neither has a valid one. */
export function configuredTimeoutMs(
  { opDefaults }: Configuration,
  { agent, operations }: Pick<Primitive, 'agent' | 'operations'>,
  task: 'start' | 'stop',
): number | undefined {
  const op = operations.find(({ name }) => name === task);
  const timeout =
    op?.options['timeout'] ??
    mergeNvSets(op?.meta ?? []).get('timeout') ??
    mergeNvSets(opDefaults, { resource: agent, op: { name: task, intervalMs: 0 } }).get('timeout');
  return parseDurationLeniently(timeout) || undefined;
}

/** Computes the details of a resource operation: timing, parameters and expected exit code. */
import { milliseconds } from '@holdfast/base';
import {
  type ClusterNode,
  type ClusterResource,
  digestOfParameters,
  findConfiguredOperation,
  hasSameParametersEverywhere,
  operationParameters,
} from '@holdfast/status';
import type { ResourceGraphAction } from '@holdfast/transition';
import type { ScheduledAction } from '../work/action.ts';
import type { SchedulerWork } from '../work/work.ts';
import { addNodeAttributes, attributesAnywhere } from './action-attributes.ts';
import { actionTimeoutMs, operationMetaAttributes } from './operation-meta.ts';

type OperationDetails = Pick<
  ResourceGraphAction,
  'timeoutMs' | 'startDelayMs' | 'parameters' | 'targetRc' | 'opDigest'
>;

/**
 * Caches the last result. The cache is plain data because a closure that captured the result would outlive the
 * calculation.
 */
export type OperationDetailsCache = {
  readonly work: SchedulerWork;
  last: { readonly action: ScheduledAction; readonly told: OperationDetails } | undefined;
};

/** Returns the parameters and timing of an action. Consecutive probes of one resource share the result. */
export function operationDetailsFor(
  teller: OperationDetailsCache,
  action: ScheduledAction,
  resource: ClusterResource,
  node: ClusterNode,
): OperationDetails {
  const { last } = teller;
  if (
    last !== undefined &&
    areAlike(last.action, action) &&
    hasSameParametersEverywhere(resource, action)
  ) {
    return last.told;
  }
  const told = partIn(teller.work, action, resource, node);
  teller.last = { action, told };
  return told;
}

function areAlike(one: ScheduledAction, other: ScheduledAction): boolean {
  const isSame =
    one.resource === other.resource &&
    one.task === other.task &&
    one.intervalMs === other.intervalMs &&
    one.node?.kind === 'member' &&
    other.node?.kind === 'member' &&
    one.meta.size === other.meta.size;
  if (!isSame) return false;
  if (one.meta === other.meta) return true;
  for (const [name, value] of one.meta) if (other.meta.get(name) !== value) return false;
  return true;
}

function partIn(
  work: SchedulerWork,
  action: ScheduledAction,
  resource: ClusterResource,
  node: ClusterNode,
): OperationDetails {
  const timeoutMs = milliseconds(actionTimeoutMs(work, action));
  const meta = operationMetaAttributes(work, action, timeoutMs);
  return {
    timeoutMs,
    startDelayMs: milliseconds(Number(meta.get('start-delay') ?? '0')),
    parameters: parametersOf(work, action, meta),
    targetRc: Number(action.meta.get('op_target_rc') ?? '0'),
    opDigest: digestOfParameters(operationParameters(work.cluster, resource, node, action).values),
  };
}

const CHECK_LEVEL = 'OCF_CHECK_LEVEL';

/**
 * Returns the agent's parameters and the cluster's metadata about the operation (B7.5). A cluster member adds its own
 * node name. The name of a guest or remote node is added here, because another node executes its operations.
 */
function parametersOf(
  work: SchedulerWork,
  action: ScheduledAction,
  meta: ScheduledAction['meta'],
): Readonly<Record<string, string>> {
  const { task, intervalMs, resource, node } = action;
  const op = findConfiguredOperation(resource?.primitive?.operations ?? [], task, intervalMs);
  const checkLevel = op?.options[CHECK_LEVEL];
  const values = attributesAnywhere(work, action, meta);
  if (checkLevel !== undefined && !values.has(CHECK_LEVEL)) values.set(CHECK_LEVEL, checkLevel);
  if (node !== undefined && node.kind !== 'member') addNodeAttributes(values, node);
  return Object.fromEntries(values);
}

/** Builds the meta-attributes of an operation, which are passed in addition to the agent's parameters (B1.3). */
import { parseRuleDate, parseDurationLeniently, mergeNvSets } from '@holdfast/cib';
import {
  type ClusterResource,
  findConfiguredOperation,
  instanceParameters,
  isOperationDisabled,
  statusOnFailText,
  operationOptionsOf,
  parseIntervalMs,
  operationTimeoutMs,
  type Cluster,
} from '@holdfast/status';
import type { ScheduledAction } from '../work/action.ts';
import type { SchedulerWork } from '../work/work.ts';

const INT_MAX = 2 ** 31 - 1;

/**
 * Returns the configured meta-attributes, followed by those that the scheduler added. Durations are decimal
 * milliseconds.
 */
export function operationMetaAttributes(
  work: SchedulerWork,
  action: ScheduledAction,
  timeoutMs = actionTimeoutMs(work, action),
): ReadonlyMap<string, string> {
  const { resource, intervalMs, task } = action;
  const { cluster } = work;
  if (resource === undefined) return action.meta;
  const configured = action.rare?.cancelled ?? task;
  const meta = new Map(operationOptionsOf(cluster, resource, configured, intervalMs));
  const onFail = statusOnFailText(cluster, resource, configured, intervalMs);
  if (onFail === undefined) meta.delete('on-fail');
  else meta.set('on-fail', onFail);
  meta.delete('interval');
  if (intervalMs > 0) meta.set('interval', String(intervalMs));
  meta.set('timeout', String(timeoutMs));
  const delay = startDelayMs(meta, intervalMs, cluster);
  if (delay !== undefined) meta.set('start-delay', String(delay));
  for (const [name, value] of action.meta) meta.set(name, value);
  return meta;
}

/** Returns the timeout of the action. A probe without its own timeout uses the monitor's (B1.3.1, B1.3.3). */
export function actionTimeoutMs({ cluster }: SchedulerWork, action: ScheduledAction): number {
  const { resource, intervalMs, node } = action;
  const task = action.rare?.cancelled ?? action.task;
  if (resource === undefined) return 0;
  const isProbe = task === 'monitor' && intervalMs === 0;
  if (resource.agent?.class === 'stonith' && (isProbe || task === 'start')) {
    const said = instanceParameters(cluster, resource, node).get('pcmk_monitor_timeout');
    if (said !== undefined) return bounded(said);
  }
  const ofMonitor = isProbe ? monitorTimeout(resource) : undefined;
  return ofMonitor === undefined
    ? operationTimeoutMs(cluster, resource, task, intervalMs)
    : bounded(ofMonitor);
}

function bounded(text: string): number {
  const ms = parseDurationLeniently(text) ?? 0;
  return ms <= 0 ? DEFAULT_TIMEOUT_MS : Math.min(ms, INT_MAX);
}

const DEFAULT_TIMEOUT_MS = 20_000;

/** Returns the timeout of the most frequent monitor, or undefined if the probe has its own timeout. */
function monitorTimeout({ primitive }: ClusterResource): string | undefined {
  const operations = primitive?.operations ?? [];
  const own = findConfiguredOperation(operations, 'monitor', 0);
  if (own?.options['timeout'] !== undefined) return undefined;
  if (own !== undefined && mergeNvSets(own.meta).has('timeout')) return undefined;
  const monitors = operations
    .filter(
      (op) => op.name === 'monitor' && parseIntervalMs(op.interval) > 0 && !isOperationDisabled(op),
    )
    .sort((left, right) => parseIntervalMs(left.interval) - parseIntervalMs(right.interval));
  return monitors[0]?.options['timeout'];
}

/**
 * Returns the configured `start-delay`, or else the time until the next multiple of the interval after
 * `interval-origin` (B1.3.4).
 */
function startDelayMs(
  meta: ReadonlyMap<string, string>,
  intervalMs: number,
  { now, cib }: Cluster,
): number | undefined {
  const said = meta.get('start-delay');
  if (said !== undefined) return Math.min(Math.max(parseDurationLeniently(said) ?? 0, 0), INT_MAX);
  const origin = parseRuleDate(meta.get('interval-origin') ?? '', cib.configuration.timeZone);
  const interval = Math.floor(intervalMs / 1000);
  if (origin === undefined || interval <= 0) return undefined;
  const rest = Math.floor(now - origin) % interval;
  return (rest <= 0 ? -rest : interval - rest) * 1000;
}

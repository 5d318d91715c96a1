/**
 * Lets a systemd unit's own timeouts apply if the configuration sets none. Only the node that runs the operation knows
 * them, so the DC grants an upper limit and waits for that long. An older node ignores the grant, and an older DC makes
 * none; both then use the default timeout.
 */
import { isServiceClass, milliseconds } from '@holdfast/base';
import {
  type Configuration,
  configuredTimeoutMs,
  DEFAULT_OPERATION_TIMEOUT_MS,
  everyResource,
} from '@holdfast/cib';
import type { ResourceGraphAction } from '@holdfast/transition';
import { resourceBaseName } from '../operations/operation-history.ts';

const UNIT_TIMEOUT_MAX = milliseconds(2 * 3_600_000);

export function withUnitTimeoutLimit(
  configuration: Configuration,
  action: ResourceGraphAction,
): ResourceGraphAction {
  const { agent, task, timeoutMs } = action;
  if (!isServiceClass(agent.class) || timeoutMs !== DEFAULT_OPERATION_TIMEOUT_MS) return action;
  if (task !== 'start' && task !== 'stop') return action;
  const id = resourceBaseName(action.resource);
  const resource = [...everyResource(configuration.resources)].find((each) => each.id === id);
  const operations = resource?.kind === 'primitive' ? resource.operations : [];
  return configuredTimeoutMs(configuration, { agent, operations }, task) === undefined
    ? { ...action, timeoutLimitMs: UNIT_TIMEOUT_MAX }
    : action;
}

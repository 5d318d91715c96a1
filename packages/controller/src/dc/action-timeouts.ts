/** Extends the timeouts of starts and stops before the DC sends them. */
import {
  isServiceClass,
  milliseconds,
  OCF_OPERATION_STATUS,
  UNIT_TIMEOUT_MS_MAX,
} from '@holdfast/base';
import {
  type Configuration,
  configuredTimeoutMs,
  DEFAULT_OPERATION_TIMEOUT_MS,
  everyResource,
  hasServiceCheck,
  type HistoryEntry,
  metaAttributesOf,
  metaOption,
  type Primitive,
  type Resource,
} from '@holdfast/cib';
import { allowedStartMs, START_TIME_MS } from '@holdfast/status';
import type { ResourceGraphAction } from '@holdfast/transition';
import { isFailedOperation, resourceBaseName } from '../operations/operation-history.ts';
import type { ControllerState } from '../state.ts';

const UNIT_TIMEOUT_MAX = milliseconds(UNIT_TIMEOUT_MS_MAX);
/** An agent that waits for its service gives up shortly before the timeout, so that it can report the reason. */
const EXPIRED_SHARE = 0.8;
const RECORDS_MAX = 10_000;

type Place = { readonly primitive: Primitive; readonly top: Resource };

const places = new WeakMap<Configuration, ReadonlyMap<string, Place>>();

export function withExtendedTimeout(
  state: ControllerState,
  action: ResourceGraphAction,
): ResourceGraphAction {
  const { configuration } = state.store;
  const { agent, task, timeoutMs } = action;
  if (task !== 'start' && task !== 'stop') return action;
  const id = resourceBaseName(action.resource);
  const place = placesIn(configuration).get(id);
  const configuredMs = configuredMsOf(configuration, place, { agent, task, timeoutMs });
  // Only the node that runs a unit knows the unit's own timeouts, so the DC grants an upper limit and waits for that
  // long.
  const hasOwnTimeout = configuredMs === undefined && isServiceClass(agent.class);
  const granted = hasOwnTimeout ? { ...action, timeoutLimitMs: UNIT_TIMEOUT_MAX } : action;
  if (task === 'stop' || place === undefined || !isLeftToFinish(configuration, place, action))
    return granted;
  const expiredMs = state.expiredStarts.get(id) ?? 0;
  const allowedMs = milliseconds(allowedStartMs(configuredMs, expiredMs));
  return {
    ...(allowedMs < UNIT_TIMEOUT_MAX ? granted : action),
    timeoutMs: allowedMs,
    parameters: { ...action.parameters, CRM_meta_timeout: `${allowedMs}` },
  };
}

/** Returns undefined if the action merely has the built-in default. */
function configuredMsOf(
  configuration: Configuration,
  place: Place | undefined,
  {
    agent,
    task,
    timeoutMs,
  }: Pick<ResourceGraphAction, 'agent' | 'timeoutMs'> & { task: 'start' | 'stop' },
): number | undefined {
  if (timeoutMs !== DEFAULT_OPERATION_TIMEOUT_MS) return timeoutMs;
  const operations = place?.primitive.operations ?? [];
  return configuredTimeoutMs(configuration, { agent, operations }, task) && timeoutMs;
}

/** Every member keeps this record, so that it outlasts the fencing of the DC. */
export function noteExpiredStart(
  { expiredStarts }: ControllerState,
  { resource, timeoutMs }: ResourceGraphAction,
  entry: HistoryEntry,
): void {
  if (entry.task !== 'start') return;
  const id = resourceBaseName(resource);
  const hasTimedOut = entry.opStatus === OCF_OPERATION_STATUS['timed-out'];
  if (expiredStarts.size >= RECORDS_MAX) expiredStarts.clear();
  if (!isFailedOperation(entry)) expiredStarts.delete(id);
  else if (hasTimedOut || entry.execMs >= timeoutMs * EXPIRED_SHARE)
    expiredStarts.set(id, Math.max(timeoutMs, entry.execMs));
}

/**
 * Without a check, a timeout is extended only if it is long already, and `failure-retry` would otherwise interrupt the
 * same start again and again. A configuration from Pacemaker has neither.
 */
function isLeftToFinish(
  configuration: Configuration,
  { primitive, top }: Place,
  { agent, timeoutMs }: ResourceGraphAction,
): boolean {
  if (agent.class === 'stonith') return false;
  if (hasServiceCheck(configuration, top)) return true;
  if (timeoutMs < START_TIME_MS) return false;
  return metaOption(metaAttributesOf(configuration, primitive, {}, [top]), 'failure-retry') > 0;
}

function placesIn(configuration: Configuration): ReadonlyMap<string, Place> {
  const found =
    places.get(configuration) ??
    new Map(
      configuration.resources.flatMap((top) =>
        [...everyResource([top])].flatMap((each) =>
          each.kind === 'primitive' ? [[each.id, { primitive: each, top }] as const] : [],
        ),
      ),
    );
  places.set(configuration, found);
  return found;
}

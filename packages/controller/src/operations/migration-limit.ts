/**
 * Shortens a migration from a node that is shutting down. If it outlasted `shutdown-escalation`, the node would be
 * fenced with the resource on it. If it fails earlier, there is still time for a clean stop.
 */
import { type Instant, milliseconds } from '@holdfast/base';
import { configuredTimeoutMs, DEFAULT_OPERATION_TIMEOUT_MS, everyResource } from '@holdfast/cib';
import type { ResourceGraphAction } from '@holdfast/transition';
import { shutdownEscalationAt } from '../leaving.ts';
import type { ControllerState } from '../state.ts';

/** The share of the remaining time that a migration may use. The rest is for the resources that stop after it. */
const MIGRATION_SHARE = 0.75;

export function withinShutdownTime(
  state: ControllerState,
  action: ResourceGraphAction,
  now: Instant,
): ResourceGraphAction {
  const until = action.task === 'migrate_to' ? shutdownEscalationAt(state) : undefined;
  if (until === undefined) return action;
  const { configuration } = state.store;
  const resource = [...everyResource(configuration.resources)].find(
    ({ id }) => id === action.resource,
  );
  const stopMs =
    resource?.kind === 'primitive'
      ? configuredTimeoutMs(configuration, resource, 'stop')
      : undefined;
  // A generous stop timeout must not take all the time from a migration that would make the stop unnecessary.
  const leftMs = Math.max(
    until - now - (stopMs ?? DEFAULT_OPERATION_TIMEOUT_MS),
    (until - now) / 2,
  );
  const timeoutMs = milliseconds(Math.max(1000, Math.floor(leftMs * MIGRATION_SHARE)));
  return timeoutMs >= action.timeoutMs
    ? action
    : {
        ...action,
        timeoutMs,
        parameters: { ...action.parameters, CRM_meta_timeout: `${timeoutMs}` },
      };
}

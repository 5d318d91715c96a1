/** Finds cases where the grace period of a Holdfast agent does not fit within the timeout of the stop operation. */
import { formatDuration, milliseconds } from '@holdfast/base';
import { everyResource } from '../model/every-resource.ts';
import type { CibFault } from '../fault.ts';
import { parseDurationLeniently } from '../model/literals.ts';
import {
  configuredTimeoutMs,
  DEFAULT_OPERATION_TIMEOUT_MS,
} from '../options/configured-timeout.ts';
import { instanceAttributesOf } from '../options/merged-attributes.ts';
import type { Configuration } from '../model/model.ts';

const GRACE_PARAMETERS: ReadonlyMap<string, string> = new Map([
  ['service', 'stop_timeout'],
  ['compose', 'stop_timeout'],
  ['kine', 'stop_timeout'],
  ['vm', 'shutdown_timeout'],
  ['filesystem', 'users_timeout'],
]);

export function verifyStopTimeouts(configuration: Configuration): readonly CibFault[] {
  return [...everyResource(configuration.resources)].flatMap((resource): readonly CibFault[] => {
    if (resource.kind !== 'primitive' || resource.agent.provider !== 'holdfast') return [];
    const attribute = GRACE_PARAMETERS.get(resource.agent.type);
    if (attribute === undefined) return [];
    const value = instanceAttributesOf(resource).get(attribute);
    const graceMs = parseDurationLeniently(value);
    if (value === undefined || graceMs === undefined) return [];
    const timeoutMs =
      configuredTimeoutMs(configuration, resource, 'stop') ?? DEFAULT_OPERATION_TIMEOUT_MS;
    if (graceMs < timeoutMs) return [];
    const advised = `${Math.ceil(graceMs / 1000) * 2}s`;
    const what = `the stop operation times out after ${formatDuration(milliseconds(timeoutMs))}, so processes will be killed before this grace period ends; set op stop timeout=${advised}`;
    return [{ severity: 'warning', element: resource.id, attribute, value, what }];
  });
}

/**
 * Ties a reported pass to its check. A report outlasts a change of the check or a restart of the service until that
 * member's next review, and must not confirm either in the meantime.
 */
import { sha256 } from '@holdfast/base';
import { type CheckedService, type ClusterNode, recordedResourceName } from '@holdfast/status';
import type { ServiceCheckRecord } from './protocol.ts';

/** Identifies the check and the start on this node. It is a digest, because a check may contain a password. */
export function passIdOf({ target, resource }: CheckedService, { state }: ClusterNode): string {
  const name = recordedResourceName(resource);
  const ops = state?.history.find((each) => each.resource === name)?.ops ?? [];
  const starts = ops.filter(({ task }) => task === 'start').map(({ callId }) => callId);
  return sha256(JSON.stringify([target, Math.max(0, ...starts)])).slice(0, 8);
}

/** The pass of a member that reports no ID always counts. */
export function isCurrentPass(
  record: ServiceCheckRecord,
  services: readonly CheckedService[],
): boolean {
  return record.passId === undefined
    ? record.isPassing
    : isCurrent(record.passId, record, services);
}

/** Returns true if the present check has no result on a node that runs the service. */
export function isCurrentUnknown(
  record: ServiceCheckRecord,
  services: readonly CheckedService[],
): boolean {
  return record.unknownId !== undefined && isCurrent(record.unknownId, record, services);
}

function isCurrent(
  id: string,
  { resource, node }: ServiceCheckRecord,
  services: readonly CheckedService[],
): boolean {
  const service = services.find((each) => each.resource.xmlId === resource);
  return (
    service?.nodes.some((each) => each.name === node && passIdOf(service, each) === id) === true
  );
}

/** The warnings that agents report for running resources, as the status, the health check and `explain` show them. */
import { formatDuration, milliseconds } from '@holdfast/base';
import type { ClusterStatus, ResourceWarningRecord } from '@holdfast/ipc';
import { type Cluster, everyResourcePart, primitivesOf } from '@holdfast/status';

/** The clocks of two nodes may differ, so the age is at least one second. */
export function ageText(sinceMs: number, nowMs: number): string {
  const ageMs = Math.max(1000, nowMs - sinceMs);
  const unitMs = ageMs < 3_600_000 ? 1000 : 60_000;
  return formatDuration(milliseconds(Math.floor(ageMs / unitMs) * unitMs));
}

export function resourceWarningText(warning: ResourceWarningRecord, nowMs: number): string {
  const { resource, node, code, message, sinceMs } = warning;
  return `${resource} on ${node} reports a warning (${code}, for ${ageText(sinceMs, nowMs)}): ${message}`;
}

/** Returns the warnings of a node, or of a resource and all its members. */
export function resourceWarningsOf(
  { cluster, found }: { readonly cluster: ClusterStatus; readonly found: Cluster },
  subject: string,
): readonly ResourceWarningRecord[] {
  const { resourceWarnings = [] } = cluster;
  if (resourceWarnings.length === 0) return [];
  const parts = everyResourcePart(found.resources).filter(
    ({ id, xmlId }) => id === subject || xmlId === subject,
  );
  const names = new Set(parts.flatMap(primitivesOf).flatMap(({ id, xmlId }) => [id, xmlId]));
  return resourceWarnings.filter(({ resource, node }) =>
    parts.length > 0 ? names.has(resource) : node === subject,
  );
}

/**
 * Formats the warnings that agents report for running resources, for use in the status output, the health check and
 * `explain`.
 */
import { formatDuration, milliseconds } from '@holdfast/base';
import type { ResourceWarningRecord } from '@holdfast/ipc';

/**
 * Formats an age. The result is at least one second, so that it remains plausible if the clocks of two nodes differ.
 */
export function ageText(sinceMs: number, nowMs: number): string {
  const ageMs = Math.max(1000, nowMs - sinceMs);
  const unitMs = ageMs < 3_600_000 ? 1000 : 60_000;
  return formatDuration(milliseconds(Math.floor(ageMs / unitMs) * unitMs));
}

export function resourceWarningText(warning: ResourceWarningRecord, nowMs?: number): string {
  const { resource, node, code, message, sinceMs } = warning;
  const age = nowMs === undefined ? '' : `, active for ${ageText(sinceMs, nowMs)}`;
  return `${resource} on ${node} is reporting a warning (${code}${age}): ${message}`;
}

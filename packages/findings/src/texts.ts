/** The sentences that the findings share with the status output and `explain`. */
import { formatDuration, milliseconds } from '@holdfast/base';
import type {
  AlertFailureRecord,
  FailingResourceRecord,
  FencePath,
  ResourceWarningRecord,
} from '@holdfast/ipc';

/**
 * Formats an age. The result is at least one second, so that it remains plausible if the clocks of two nodes differ.
 */
export function ageText(sinceMs: number, nowMs: number): string {
  const ageMs = Math.max(1000, nowMs - sinceMs);
  const unitMs = ageMs < 3_600_000 ? 1000 : 60_000;
  return formatDuration(milliseconds(Math.floor(ageMs / unitMs) * unitMs));
}

/** Separates the remedy that an agent may append to a message, as `findingText` would. */
export function splitWarningFix(text: string): { text: string; fix: string | null } {
  const [, before = text, fix = null] = /^(.+); fix: (.+)$/s.exec(text) ?? [];
  return { text: before, fix };
}

export function resourceWarningText(warning: ResourceWarningRecord, nowMs?: number): string {
  const { resource, node, code, message, sinceMs } = warning;
  const age = nowMs === undefined ? '' : `, active for ${ageText(sinceMs, nowMs)}`;
  return `${resource} on ${node} is reporting a warning (${code}${age}): ${message}`;
}

export function alertFailureText({
  alert,
  recipient,
  node,
  reason,
  failures,
}: AlertFailureRecord): string {
  const count = failures > 1 ? ` ${failures} times in a row` : '';
  return `alert ${alert}${recipient === '' ? '' : ` to ${recipient}`} failed on ${node}${count}: the program ${reason}`;
}

export function failingResourceText(failing: FailingResourceRecord): string {
  const { resource, node, failures, withinMs } = failing;
  const within = formatDuration(milliseconds(Math.max(1, Math.ceil(withinMs / 1000)) * 1000));
  return `${resource} keeps failing on ${node}: its monitor failed within ${within} of each of its last ${failures} starts`;
}

/** Returns the command that tests a path. A watchdog cannot be queried. */
export function fenceDrillCommand({
  target,
  device,
  isWatchdog,
}: Pick<FencePath, 'target' | 'device' | 'isWatchdog'>): string {
  return `crm fence drill ${target}${isWatchdog === true ? ` --really --device ${device}` : ''}`;
}

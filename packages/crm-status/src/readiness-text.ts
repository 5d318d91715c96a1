/** Formats failover readiness, in the same words for the status, the health check, the log and alerts. */
import { formatDuration, milliseconds } from '@holdfast/base';
import type { FailoverReadiness, OverrideRecord, ReadinessCause } from '@holdfast/ipc';
import { formatAge } from './fence-text.ts';
import { ageText } from './resource-warnings.ts';

type Verdict = Pick<FailoverReadiness, 'state' | 'nodes' | 'causes'>;

/** Returns the verdict with its first cause and the fix. Ages are included if `nowMs` is given. */
export function failoverSummary({ state, nodes, causes }: Verdict, nowMs?: number): string {
  const [first, ...others] = causes;
  if (first !== undefined) {
    const more = others.length === 0 ? '' : ` (${others.length} more: crm explain readiness)`;
    return `NOT ready: ${readinessCauseText(first, nowMs)}${more}`;
  }
  if (state !== 'ready') return state.replace('-', ' ');
  const longestMs = Math.max(0, ...nodes.map(({ estimate }) => estimate?.totalMs ?? 0));
  return longestMs === 0 ? 'ready' : `ready (about ${estimateText(longestMs)})`;
}

export function readinessCauseText(cause: ReadinessCause, nowMs?: number): string {
  const { text, fix, by, sinceMs } = cause;
  const origin = [
    ...(by === null ? [] : [`set by ${by}`]),
    ...(nowMs === undefined ? [] : [`for ${ageText(sinceMs, nowMs)}`]),
  ];
  const details = origin.length === 0 ? '' : ` (${origin.join(', ')})`;
  return `${text}${details}${fix === null ? '' : `; fix: ${fix}`}`;
}

/** Returns true if the calculation has failed. An unknown verdict that is not current is still being calculated. */
export function hasForecastFailed(readiness: FailoverReadiness | undefined): boolean {
  return readiness?.state === 'unknown' && readiness.isCurrent;
}

/** Formats an estimate in whole seconds, rounded up. */
export function estimateText(ms: number): string {
  return formatDuration(milliseconds(Math.ceil(ms / 1000) * 1000));
}

/** Returns the status line, or none if there is nothing to fail over or the daemon is too old to report it. */
export function failoverLines(
  readiness: FailoverReadiness | undefined,
  nowMs: number,
): readonly string[] {
  if (readiness === undefined || readiness.state === 'not-applicable') return [];
  const suffix = readiness.isCurrent ? '' : ' [being recalculated]';
  return [`Failover: ${failoverSummary(readiness, nowMs)}${suffix}`];
}

export function overrideLines(
  readiness: FailoverReadiness | undefined,
  nowMs: number,
): readonly string[] {
  return (readiness?.overrides ?? []).map((each) => overrideLine(each, nowMs));
}

function overrideLine(override: OverrideRecord, nowMs: number): string {
  const { kind, scope, id, by, sinceMs } = override;
  const subject = scope === 'cluster' ? 'the cluster' : `${scope} ${id}`;
  const author =
    by === null || sinceMs === null ? '' : `, set by ${by} ${formatAge(sinceMs, nowMs)}`;
  const lifetime = override.isUntilReboot === true ? ' until reboot' : '';
  return `${subject}: ${kind}${lifetime}${author}`;
}

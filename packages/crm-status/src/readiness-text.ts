/** Formats failover readiness, in the same words for the status, the health check, the log and alerts. */
import { formatDuration, milliseconds } from '@holdfast/base';
import { ageText, findingsFrom } from '@holdfast/findings';
import type {
  FailoverReadiness,
  Finding,
  OverrideRecord,
  ReadinessCause,
  UnprovenStep,
} from '@holdfast/ipc';
import { formatAge } from './fence-text.ts';

type Verdict = Pick<FailoverReadiness, 'state' | 'nodes' | 'causes' | 'isProven' | 'unproven'>;

export type FailoverVerdict = Exclude<FailoverReadiness['state'], 'ready'> | 'proven' | 'unproven';

/** Only `proven` may be shown as green. */
export function failoverVerdict({
  state,
  isProven,
}: Pick<Verdict, 'state' | 'isProven'>): FailoverVerdict {
  if (state !== 'ready') return state;
  return isProven ? 'proven' : 'unproven';
}

/** Returns the verdict with its first cause and the fix. Ages are included if `nowMs` is given. */
export function failoverSummary(verdict: Verdict, nowMs?: number): string {
  const { state, nodes, causes, isProven, unproven } = verdict;
  if (causes[0] !== undefined)
    return `NOT ready: ${readinessCauseText(causes[0], nowMs)}${moreText(causes)}`;
  if (state !== 'ready') return state.replace('-', ' ');
  if (unproven[0] !== undefined)
    return `ready but not proven${timesText(nodes)}: ${unprovenStepText(unproven[0])}${moreText(unproven)}`;
  return `${isProven ? 'ready and proven' : 'ready'}${timesText(nodes)}`;
}

function moreText({ length }: readonly unknown[]): string {
  return length < 2 ? '' : ` (${length - 1} more: crm explain readiness)`;
}

function timesText(nodes: Verdict['nodes']): string {
  const estimates = nodes.flatMap(({ estimate }) => estimate ?? []);
  if (estimates.length === 0) return '';
  const hang = estimateText(Math.max(...estimates.map(({ totalMs }) => totalMs)));
  const lossMs = Math.max(...estimates.map(({ powerLossMs }) => powerLossMs ?? Infinity));
  return lossMs === Infinity
    ? ` (about ${hang} after a hang)`
    : ` (about ${estimateText(lossMs)} after a power loss, ${hang} after a hang)`;
}

export function unprovenStepText({ text, fix }: Pick<UnprovenStep, 'text' | 'fix'>): string {
  return fix === null ? text : `${text}; to prove it: ${fix}`;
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

/** Formats an estimate in whole seconds, rounded up. */
export function estimateText(ms: number): string {
  return formatDuration(milliseconds(Math.ceil(ms / 1000) * 1000));
}

/** Returns the outage that the line `Services` states, if it is also the first cause of the verdict. */
export function statedOutage(status: {
  readonly failover?: FailoverReadiness | undefined;
  readonly findings: readonly Finding[];
}): Finding | undefined {
  const [outage] = findingsFrom('down', status.findings);
  return outage?.text === status.failover?.causes[0]?.text ? outage : undefined;
}

/** Returns the status lines, or none if there is nothing to fail over. */
export function failoverLines(
  readiness: FailoverReadiness | undefined,
  nowMs: number,
): readonly string[] {
  if (readiness === undefined || readiness.state === 'not-applicable') return [];
  const suffix = readiness.isCurrent ? '' : ' [being recalculated]';
  const { rehearsal } = readiness;
  return [
    `Failover: ${failoverSummary(readiness, nowMs)}${suffix}`,
    ...(rehearsal === undefined ? [] : [rehearsalLine(rehearsal, nowMs)]),
  ];
}

function rehearsalLine(
  { isGood, atMs, outageMs }: NonNullable<FailoverReadiness['rehearsal']>,
  nowMs: number,
): string {
  const length = (ms: number): string => (ms < 1000 ? `${ms}ms` : estimateText(ms));
  const outage = isGood && outageMs !== null ? `, with an outage of ${length(outageMs)}` : '';
  return `Last rehearsal: ${isGood ? 'passed' : 'failed'} ${formatAge(atMs, nowMs)}${outage}`;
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

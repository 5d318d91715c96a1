/** Finds a decision by name or by time. */
import { fail, ok, type Result } from '@holdfast/base';
import { clockText, momentText } from '@holdfast/crm-status';
import { parseMoment, type ReportWindow } from '../report/time-window.ts';
import type { ClusterDecision } from './merge.ts';

const NAMES_TOLD = 5;

/** Returns the decision with the given name, or the most recent one if `name` is undefined. */
export function findDecision(
  decisions: readonly ClusterDecision[],
  name: string | undefined,
): Result<ClusterDecision, string> {
  const last = decisions.at(-1);
  if (last === undefined) return fail('no decisions have been recorded');
  if (name === undefined) return ok(last);
  const isMeant = (each: ClusterDecision): boolean =>
    each.name === name || `${each.number}@${each.node}` === name;
  const found = decisions.find(isMeant);
  if (found !== undefined) return ok(found);
  const same = decisions.filter(({ number }) => String(number) === name);
  if (same.length > 0) {
    const names = same.map((each) => each.name).join(' and ');
    return fail(`"${name}" is ambiguous: it matches ${names}; specify one of them`);
  }
  const newest = decisions.slice(-NAMES_TOLD).map((each) => each.name);
  return fail(
    `decision "${name}" does not exist or has been deleted; the newest are ${newest.join(', ')}`,
  );
}

const MINUTE_MS = 60_000;
const SECOND_MS = 1000;

/** Parses a time as a period. `21:02` covers a whole minute, and `21:02:11` a whole second. */
export function parseMomentSpan(at: string, nowMs: number): Result<ReportWindow, string> {
  const from = parseMoment(at, nowMs);
  if (!from.ok) return from;
  const isToTheSecond = /\d:\d\d:\d\d/.test(at);
  return ok({ fromMs: from.value, toMs: from.value + (isToTheSecond ? SECOND_MS : MINUTE_MS) });
}

/**
 * Returns the decision that was in effect at the given time. If several decisions fall within the period (`21:02`
 * covers a whole minute), the last one that involved the subject is preferred.
 */
export function findDecisionAt(
  decisions: readonly ClusterDecision[],
  { at, subject }: { readonly at: string; readonly subject: string },
  nowMs: number,
): Result<ClusterDecision, string> {
  const span = parseMomentSpan(at, nowMs);
  if (!span.ok) return span;
  const { fromMs, toMs } = span.value;
  const made = decisions.filter(({ atMs }) => atMs < toMs);
  const within = made.filter(
    ({ atMs, subjects }) => atMs >= fromMs && subjects?.includes(subject) === true,
  );
  const found = within.at(-1) ?? made.at(-1);
  if (found !== undefined) return ok(found);
  const [oldest] = decisions;
  if (oldest === undefined) return fail('no decisions have been recorded');
  return fail(
    `no decision was recorded before ${clockText(fromMs)}; the oldest is from ${momentText(oldest.atMs)}`,
  );
}

/** The time window that a report covers. */
import { fail, ok, parseDuration, type Result } from '@holdfast/base';

export type ReportWindow = { readonly fromMs: number; readonly toMs: number };

const HOURS_BEFORE = 12;
const DAY_MS = 86_400_000;

/** Parses `--from` and `--to`. `2h` means two hours ago; dates and times use this host's time zone. */
export function parseReportWindow(
  from: string | undefined,
  to: string | undefined,
  nowMs: number,
): Result<ReportWindow, string> {
  const end = to === undefined ? ok(nowMs) : parseMoment(to, nowMs);
  if (!end.ok) return end;
  const begin =
    from === undefined ? ok(end.value - HOURS_BEFORE * 3_600_000) : parseMoment(from, nowMs);
  if (!begin.ok) return begin;
  if (begin.value >= end.value) return fail('--from must be earlier than --to');
  return ok({ fromMs: begin.value, toMs: end.value });
}

/**
 * Parses a user-supplied time: `2h` or `3d` (ago), `21:02` (the most recent occurrence), or a date with an optional
 * time.
 */
export function parseMoment(text: string, nowMs: number): Result<number, string> {
  const ago = parseDuration(text);
  if (ago.ok) return ok(nowMs - ago.value);
  const [, days] = /^(\d{1,4})d$/.exec(text) ?? [];
  if (days !== undefined) return ok(nowMs - Number(days) * DAY_MS);
  const clock = lastTimeOfDay(text, nowMs);
  if (clock !== undefined) return ok(clock);
  // A date without a time would be parsed as UTC.
  const [, date, time = '00:00'] = /^(\d{4}-\d\d-\d\d)(?:[ T](\d.*))?$/.exec(text) ?? [];
  const at = date === undefined ? NaN : Date.parse(`${date}T${time}`);
  return Number.isNaN(at)
    ? fail(`"${text}" is not a valid time; use 2h (two hours ago), 10:30, or "2026-12-21 10:30"`)
    : ok(at);
}

/** Interprets a time such as `21:02` as that time today, or yesterday if that time has not yet been reached today. */
function lastTimeOfDay(text: string, nowMs: number): number | undefined {
  const [, hours, minutes, seconds = '0'] =
    /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d(?:\.\d{1,3})?))?$/.exec(text) ?? [];
  if (hours === undefined || minutes === undefined) return undefined;
  const at = new Date(nowMs);
  at.setHours(Number(hours), Number(minutes), 0, Math.round(Number(seconds) * 1000));
  if (at.getTime() > nowMs) at.setDate(at.getDate() - 1);
  return at.getTime();
}

/** Returns the lines of a JSON log that fall within the window. Lines without a timestamp are kept. */
export function logLinesWithin(text: string, { fromMs, toMs }: ReportWindow): string {
  return text
    .split('\n')
    .filter((line) => {
      const [, time] = /"time":(\d{13})\b/.exec(line) ?? [];
      return time === undefined || (Number(time) >= fromMs && Number(time) <= toMs);
    })
    .join('\n');
}

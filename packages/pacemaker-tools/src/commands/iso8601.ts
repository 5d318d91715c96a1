/** `iso8601`: parses and shows dates, durations and periods. pcs uses it to validate them. */
import { fail, ok, type Result } from '@holdfast/base';
import { addRuleDuration, type RuleDuration } from '@holdfast/cib';
import { CRM_EXIT } from '../exit-codes.ts';
import {
  formatIsoDuration,
  formatIsoTime,
  type IsoTime,
  parseIsoDuration,
  parseIsoTime,
} from '../iso-time.ts';
import type { ToolOptions } from '../options.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';

const OPTIONS = {
  now: { spelled: '-n --now', help: 'show the current time' },
  date: { spelled: '-d --date', value: 'DATE', help: 'show this time, such as 2026-01-31 12:00Z' },
  period: {
    spelled: '-p --period',
    value: 'PERIOD',
    help: 'show a period, such as 2026-01-01/P1M',
  },
  duration: {
    spelled: '-D --duration',
    value: 'DURATION',
    help: 'show a duration, such as PT5M; with a date, also its end',
  },
  expected: {
    spelled: '-E --expected',
    value: 'TEXT',
    help: 'fail unless the resulting time is shown as this text',
  },
  seconds: { spelled: '-s --seconds', help: 'show times as seconds since the year 1' },
  epoch: { spelled: '-S --epoch', help: 'show times as seconds since 1970' },
  local: { spelled: '-L --local', help: 'show times in the zone in which they were given' },
  ordinal: { spelled: '-O --ordinal', help: 'show dates as year and day' },
  week: { spelled: '-W --week', help: 'show dates as year, week and weekday' },
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;

/** A label and its value. */
type Row = readonly [string, string];

export const iso8601 = defineTool({
  summary: 'parse and show ISO 8601 dates and durations',
  options: OPTIONS,
  *run(call, options) {
    const rows = rowsOf(options, Math.floor(call.nowMs / 1000));
    if (!rows.ok) return toolFailure(call, CRM_EXIT.invalidParameter, rows.fault);
    if (rows.value.length === 0)
      return toolFailure(call, CRM_EXIT.usage, 'specify --now, --date, --duration or --period');
    const result = toolSuccess(rows.value.map(([label, value]) => `${label}: ${value}\n`).join(''));
    const expected = options.text('expected');
    const isExpected = expected === undefined || expected === rows.value.at(-1)?.[1];
    return isExpected ? result : { ...result, code: CRM_EXIT.error };
  },
});

function rowsOf(options: Options, nowSeconds: number): Result<readonly Row[], string> {
  const form = options.last('seconds', 'epoch', 'ordinal', 'week') ?? 'calendar';
  const show = (time: IsoTime): string =>
    formatIsoTime(time, { form, isLocal: options.has('local') });
  const date = parsed(options, 'date', parseIsoTime);
  if (!date.ok) return date;
  const duration = parsed(options, 'duration', parseIsoDuration);
  if (!duration.ok) return duration;
  const period = parsed(options, 'period', parsePeriod);
  if (!period.ok) return period;
  const isNow = options.last('now', 'date') === 'now';
  const start = isNow ? { seconds: nowSeconds, offsetSeconds: 0 } : date.value;
  const rows: Row[] = [];
  if (start) rows.push([isNow ? 'Current date/time' : 'Date', show(start)]);
  if (duration.value) rows.push(['Duration', formatIsoDuration(duration.value)]);
  if (period.value) rows.push(['Period', period.value.map(show).join(' to ')]);
  if (start && duration.value) rows.push(['Duration ends at', show(added(start, duration.value))]);
  return ok(rows);
}

function parsed<Value>(
  options: Options,
  name: 'date' | 'duration' | 'period',
  parse: (text: string) => Value | undefined,
): Result<Value | undefined, string> {
  const text = options.text(name);
  if (text === undefined) return ok(undefined);
  const value = parse(text);
  return value === undefined ? fail(`${text} is not a valid ISO 8601 ${name}`) : ok(value);
}

function added({ seconds, offsetSeconds }: IsoTime, duration: RuleDuration): IsoTime {
  const local = addRuleDuration(seconds + offsetSeconds, duration);
  return { seconds: local - offsetSeconds, offsetSeconds };
}

/** Parses `START/END`, `START/DURATION` or `DURATION/END`. */
function parsePeriod(text: string): readonly [IsoTime, IsoTime] | undefined {
  const [, first = '', second = ''] = /^([^/]+)\/([^/]+)$/.exec(text) ?? [];
  const [start, end] = [parseIsoTime(first), parseIsoTime(second)];
  if (start && end) return [start, end];
  const duration = parseIsoDuration(start ? second : first);
  if (duration === undefined) return undefined;
  if (start) return [start, added(start, duration)];
  const back = Object.fromEntries(Object.entries(duration).map(([unit, count]) => [unit, -count]));
  return end && [added(end, back), end];
}

/** Parses and formats the ISO 8601 dates and durations of `iso8601`. */
import { plural } from '@holdfast/base';
import { dateSpecFieldsOf, parseRuleDate, type RuleDuration } from '@holdfast/cib';

/** A time in seconds since 1970, and the UTC offset with which it was written. */
export type IsoTime = { readonly seconds: number; readonly offsetSeconds: number };

/** Parses a date. A date without a time zone is in UTC. */
export function parseIsoTime(text: string): IsoTime | undefined {
  const seconds = text === 'epoch' ? 0 : parseRuleDate(text, 0);
  if (seconds === undefined) return undefined;
  const local = parseRuleDate(text.replace(/(?<=[T ]\d[\d:.]*)\s*[+-][\d:]+$/, ''), 0);
  return { seconds, offsetSeconds: (local ?? seconds) - seconds };
}

const DURATION =
  /^P(?=.*\d)(?:(\d{1,4})Y)?(?:(\d{1,6})M)?(?:(\d{1,6})W)?(?:(\d{1,7})D)?T?(?:(\d{1,8})H)?(?:(\d{1,9})M)?(?:(\d{1,10})S)?$/;

export function parseIsoDuration(text: string): Required<RuleDuration> | undefined {
  const match = DURATION.exec(text);
  if (match === null) return undefined;
  const part = (index: number): number => Number(match[index] ?? 0);
  return {
    ...{ years: part(1), months: part(2), weeks: part(3), days: part(4) },
    ...{ hours: part(5), minutes: part(6), seconds: part(7) },
  };
}

export function formatIsoDuration(parts: Required<RuleDuration>): string {
  const counted = (count: number, unit: string, width = 0): readonly string[] =>
    count === 0 ? [] : [' '.repeat(Math.max(0, width - `${count}`.length)) + plural(count, unit)];
  const date = [
    ...counted(parts.years, 'year', 4),
    ...counted(parts.months, 'month', 2),
    ...counted(parts.weeks * 7 + parts.days, 'day', 2),
  ]
    .map((text) => `${text} `)
    .join('');
  const total = parts.hours * 3600 + parts.minutes * 60 + parts.seconds;
  if (total === 0 && date !== '') return date;
  const units = [
    ...counted(Math.floor(total / 3600), 'hour'),
    ...counted(Math.floor(total / 60) % 60, 'minute'),
    ...counted(total % 60, 'second'),
  ];
  return `${date}${plural(total, 'second')}${total < 60 ? '' : ` (${units.join(' ')})`}`;
}

export type IsoTimeStyle = {
  readonly form: 'calendar' | 'ordinal' | 'week' | 'seconds' | 'epoch';
  /** Whether to keep the time zone in which the time was written. */
  readonly isLocal: boolean;
};

/** The time from 0001-01-01 to 1970-01-01. */
const SECONDS_BEFORE_1970 = 62_135_596_800;

const padded = (value: number, width = 2): string => String(value).padStart(width, '0');

export function formatIsoTime(time: IsoTime, { form, isLocal }: IsoTimeStyle): string {
  if (form === 'epoch') return String(time.seconds);
  if (form === 'seconds') return String(time.seconds + SECONDS_BEFORE_1970);
  const offset = isLocal ? time.offsetSeconds : 0;
  const at = dateSpecFieldsOf(time.seconds + offset);
  const date = {
    calendar: `${padded(at.years, 4)}-${padded(at.months)}-${padded(at.monthdays)}`,
    ordinal: `${padded(at.years, 4)}-${padded(at.yeardays, 3)}`,
    week: `${padded(at.weekyears, 4)}-W${padded(at.weeks)}-${at.weekdays}`,
  }[form];
  const minutes = Math.abs(offset) / 60;
  const zone = ` ${offset < 0 ? '-' : '+'}${padded(Math.floor(minutes / 60))}:${padded(minutes % 60)}`;
  const clock = [at.hours, at.minutes, at.seconds].map((value) => padded(value)).join(':');
  return `${date} ${clock}${offset === 0 ? 'Z' : zone}`;
}

/**
 * Date arithmetic that does not depend on the machine's clock or time zone, because all members must evaluate a rule
 * identically. Days are counted from 1970-01-01 in the proleptic Gregorian calendar.
 */
import { fromZoneTime, type TimeZone } from './time-zone.ts';

const DAY_SECONDS = 86_400;

/** The fields that `date_spec` can test. Weeks and weekdays follow ISO 8601 (Monday is 1). */
export type DateSpecFields = {
  readonly years: number;
  readonly months: number;
  readonly monthdays: number;
  readonly yeardays: number;
  readonly hours: number;
  readonly minutes: number;
  readonly seconds: number;
  readonly weekyears: number;
  readonly weeks: number;
  readonly weekdays: number;
};

/** `Date` covers about 270,000 years in each direction. A duration may be longer, and then ends at these limits. */
const YEARS_MAX = 250_000;
const SECONDS_MAX = YEARS_MAX * 360 * DAY_SECONDS;

function clamp(value: number, limit: number): number {
  return Math.max(-limit, Math.min(value, limit));
}

/** Returns the day number of a date. An excess of days carries over into the following months. */
function dayNumber(year: number, month: number, day: number): number {
  // `Date.UTC` would add 1900 to a year below 100.
  return new Date(0).setUTCFullYear(clamp(year, YEARS_MAX), month - 1, day) / 1000 / DAY_SECONDS;
}

function daysInYear(year: number): number {
  return dayNumber(year, 13, 1) - dayNumber(year, 1, 1);
}

/** Returns the number of days in `month` (1 to 12). */
function daysInMonth(year: number, month: number): number {
  return dayNumber(year, month + 1, 1) - dayNumber(year, month, 1);
}

/** Returns the day number of the Monday of ISO week 1, which is the week that contains January 4. */
function startOfWeekYear(year: number): number {
  const fourth = dayNumber(year, 1, 4);
  return fourth - (weekdayOf(fourth) - 1);
}

function dayOfWeek(year: number, week: number, weekday: number): number {
  return startOfWeekYear(year) + (week - 1) * 7 + weekday - 1;
}

/** Returns the weekday, from 1 (Monday) to 7. */
function weekdayOf(day: number): number {
  return new Date(day * DAY_SECONDS * 1000).getUTCDay() || 7;
}

/** Returns the date fields of a time given in seconds since 1970 in the relevant time zone. */
export function dateSpecFieldsOf(localSeconds: number): DateSpecFields {
  const date = new Date(clamp(Math.floor(localSeconds), SECONDS_MAX) * 1000);
  const day = Math.floor(date.getTime() / 1000 / DAY_SECONDS);
  const year = date.getUTCFullYear();
  const weekyear = [year + 1, year].find((each) => startOfWeekYear(each) <= day) ?? year - 1;
  return {
    years: year,
    months: date.getUTCMonth() + 1,
    monthdays: date.getUTCDate(),
    yeardays: day - dayNumber(year, 1, 0),
    hours: date.getUTCHours(),
    minutes: date.getUTCMinutes(),
    seconds: date.getUTCSeconds(),
    weekyears: weekyear,
    weeks: Math.floor((day - startOfWeekYear(weekyear)) / 7) + 1,
    weekdays: weekdayOf(day),
  };
}

const ZONE = String.raw`(?:\s*(Z|[+-]\d{2}(?::?\d{2})?))?`;
const TIME = String.raw`(?:[T ]\s*(\d{2})(?::?(\d{2})(?::?(\d{2})(?:\.\d+)?)?)?${ZONE})?`;
const DATES: readonly (readonly [RegExp, (parts: readonly number[]) => number | undefined])[] = [
  [
    new RegExp(`^(\\d{4})-?W(\\d{2})-?(\\d)${TIME}$`),
    ([y = 0, w = 0, d = 0]) => dayOfWeek(y, w, d),
  ],
  [
    new RegExp(`^(\\d{4})-?(\\d{2})-?(\\d{2})${TIME}$`),
    ([y = 0, m = 0, d = 0]) =>
      m >= 1 && m <= 12 && d >= 1 && d <= daysInMonth(y, m) ? dayNumber(y, m, d) : undefined,
  ],
  [
    new RegExp(`^(\\d{4})-?(\\d{3})()${TIME}$`),
    ([y = 0, ordinal = 0]) =>
      ordinal >= 1 && ordinal <= daysInYear(y) ? dayNumber(y, 1, ordinal) : undefined,
  ],
];

/**
 * Parses a date in a rule (A1.11.3) and returns seconds since 1970, or undefined if it is invalid. A date without a
 * time zone is interpreted as local time in `zone`.
 */
export function parseRuleDate(text: string, zone: TimeZone = 0): number | undefined {
  for (const [pattern, dayFrom] of DATES) {
    const match = pattern.exec(text.trim());
    if (match === null) continue;
    const day = dayFrom(match.slice(1, 4).map(Number));
    const [hours = 0, minutes = 0, seconds = 0] = match
      .slice(4, 7)
      .map((part) => Number(part || 0));
    if (day === undefined || hours > 24 || minutes > 59 || seconds > 60) return undefined;
    const local = day * DAY_SECONDS + hours * 3600 + minutes * 60 + seconds;
    return fromZoneTime(local, zoneSeconds(match[7]) ?? zone);
  }
  return undefined;
}

function zoneSeconds(zone: string | undefined): number | undefined {
  if (zone === undefined) return undefined;
  const match = /^([+-])(\d{2}):?(\d{2})?$/.exec(zone);
  if (match === null) return 0;
  const seconds = Number(match[2]) * 3600 + Number(match[3] ?? '0') * 60;
  return match[1] === '-' ? -seconds : seconds;
}

export type RuleDuration = Partial<
  Readonly<Record<'years' | 'months' | 'weeks' | 'days' | 'hours' | 'minutes' | 'seconds', number>>
>;

/**
 * Adds a duration to `localSeconds` as the reference implementation does (A1.11.3). Adding years preserves the day of
 * the year. Adding months preserves the day of the month, limited to the length of the month.
 */
export function addRuleDuration(localSeconds: number, parts: RuleDuration): number {
  const start = dateSpecFieldsOf(localSeconds);
  const ofDay = localSeconds - Math.floor(localSeconds / DAY_SECONDS) * DAY_SECONDS;
  const year = start.years + (parts.years ?? 0);
  let day = dayNumber(year, 1, start.yeardays);
  if (parts.months !== undefined && parts.months !== 0) {
    const at = dateSpecFieldsOf(day * DAY_SECONDS);
    const months = at.years * 12 + at.months - 1 + parts.months;
    const [inYear, month] = [Math.floor(months / 12), (((months % 12) + 12) % 12) + 1];
    day = dayNumber(inYear, month, Math.min(at.monthdays, daysInMonth(inYear, month)));
  }
  const { weeks = 0, days = 0, hours = 0, minutes = 0, seconds = 0 } = parts;
  return (day + weeks * 7 + days) * DAY_SECONDS + ofDay + hours * 3600 + minutes * 60 + seconds;
}

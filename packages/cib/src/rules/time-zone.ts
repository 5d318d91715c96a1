/** Converts between UTC and the local time of a time zone. All times are in seconds since 1970. */

/** An IANA name such as `Europe/Berlin`, an offset such as `+09:00`, or a number of seconds east of Greenwich. */
export type TimeZone = string | number;

export const TIME_ZONE_PROPERTY = 'cluster-time-zone';

const DAY_SECONDS = 86_400;
/** The range of a `Date`. */
const SECONDS_MAX = 8.64e12;
const FORMATS_MAX = 64;
const formats = new Map<string, Intl.DateTimeFormat | undefined>();

function formatFor(timeZone: string): Intl.DateTimeFormat | undefined {
  if (formats.has(timeZone)) return formats.get(timeZone);
  if (formats.size >= FORMATS_MAX) formats.clear();
  try {
    formats.set(
      timeZone,
      new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' }),
    );
  } catch {
    formats.set(timeZone, undefined);
  }
  return formats.get(timeZone);
}

function fixedOffset(zone: string): number | undefined {
  if (zone === 'UTC') return 0;
  const [, sign, hours, minutes, seconds = '0'] =
    /^([+-])([01]\d):([0-5]\d)(?::([0-5]\d))?$/.exec(zone) ?? [];
  if (sign === undefined) return undefined;
  return (sign === '-' ? -1 : 1) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds));
}

/** Other ways to write an offset are rejected, because only some versions of Node.js accept them. */
export function isTimeZone(zone: string): boolean {
  return fixedOffset(zone) !== undefined || (/^[a-z]/i.test(zone) && formatFor(zone) !== undefined);
}

function offsetAt(seconds: number, zone: TimeZone): number {
  if (typeof zone === 'number') return zone;
  const fixed = fixedOffset(zone);
  if (fixed !== undefined) return fixed;
  const text =
    Math.abs(seconds) < SECONDS_MAX ? formatFor(zone)?.format(seconds * 1000) : undefined;
  return fixedOffset(text?.split('GMT')[1] ?? '') ?? 0;
}

/** An unknown zone counts as UTC. */
export function toZoneTime(seconds: number, zone: TimeZone): number {
  return seconds + offsetAt(seconds, zone);
}

/** A local time that occurs twice means its first occurrence. One that is skipped is moved forward by the gap. */
export function fromZoneTime(local: number, zone: TimeZone): number {
  const before = local - offsetAt(local - DAY_SECONDS, zone);
  const after = local - offsetAt(local + DAY_SECONDS, zone);
  return [before, after].find((each) => toZoneTime(each, zone) === local) ?? before;
}

/** Returns the zone that a value of `TZ` names, or else that of this process, as a value of `cluster-time-zone`. */
export function hostTimeZone(nowMs: number, variable = ''): string {
  const named = variable.replace(/^:?(.*\/zoneinfo\/)?/, '');
  // In the POSIX form, such as `JST-9`, the offset is positive west of Greenwich.
  const [, sign, hours, minutes = '0'] =
    /^(?:[a-z]{3,}|<.+>)([+-]?)(1?\d|0\d)(?::([0-5]\d))?$/i.exec(named) ?? [];
  if (hours !== undefined)
    return offsetText((sign === '-' ? 1 : -1) * (Number(hours) * 60 + Number(minutes)));
  // The name is missing if the process runs in a zone that has none.
  const own: { timeZone?: string } = new Intl.DateTimeFormat().resolvedOptions();
  return (
    [named, own.timeZone ?? ''].find(isTimeZone) ?? offsetText(-new Date(nowMs).getTimezoneOffset())
  );
}

function offsetText(minutes: number): string {
  if (minutes === 0) return 'UTC';
  const parts = [Math.floor(Math.abs(minutes) / 60), Math.abs(minutes) % 60];
  return `${minutes < 0 ? '-' : '+'}${parts.map((part) => String(part).padStart(2, '0')).join(':')}`;
}

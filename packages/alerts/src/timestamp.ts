/** Formats an event's time with an alert's `date`-style format string, in the host's time zone (C7.1). */
import type { EpochMs } from '@holdfast/base';

type Part = (date: Date) => string;

const DAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'];
const MONTHS = [
  ...['January', 'February', 'March', 'April', 'May', 'June', 'July', 'August', 'September'],
  ...['October', 'November', 'December'],
];

function padded(read: (date: Date) => number, width = 2, filler = '0'): Part {
  return (date) => String(read(date)).padStart(width, filler);
}

function offset(date: Date): string {
  const minutes = -date.getTimezoneOffset();
  const [hour, rest] = [Math.floor(Math.abs(minutes) / 60), Math.abs(minutes) % 60];
  return `${minutes < 0 ? '-' : '+'}${String(hour).padStart(2, '0')}${String(rest).padStart(2, '0')}`;
}

/** Returns the day of the year. It is computed in UTC so that daylight saving time has no effect. */
function dayOfYear(date: Date): number {
  const day = Date.UTC(date.getFullYear(), date.getMonth(), date.getDate());
  return (day - Date.UTC(date.getFullYear(), 0, 0)) / 86_400_000;
}

const PARTS: Readonly<Record<string, Part>> = {
  '%': () => '%',
  a: (date) => (DAYS[date.getDay()] ?? '').slice(0, 3),
  A: (date) => DAYS[date.getDay()] ?? '',
  b: (date) => (MONTHS[date.getMonth()] ?? '').slice(0, 3),
  B: (date) => MONTHS[date.getMonth()] ?? '',
  d: padded((date) => date.getDate()),
  e: padded((date) => date.getDate(), 2, ' '),
  H: padded((date) => date.getHours()),
  I: padded((date) => date.getHours() % 12 || 12),
  j: padded(dayOfYear, 3),
  m: padded((date) => date.getMonth() + 1),
  M: padded((date) => date.getMinutes()),
  n: () => '\n',
  p: (date) => (date.getHours() < 12 ? 'AM' : 'PM'),
  s: (date) => String(Math.floor(date.getTime() / 1000)),
  S: padded((date) => date.getSeconds()),
  t: () => '\t',
  u: (date) => String(date.getDay() || 7),
  y: padded((date) => date.getFullYear() % 100),
  Y: (date) => String(date.getFullYear()),
  z: offset,
};

const COMPOSED: Readonly<Record<string, string>> = {
  c: '%a %b %e %H:%M:%S %Y',
  D: '%m/%d/%y',
  F: '%Y-%m-%d',
  h: '%b',
  r: '%I:%M:%S %p',
  R: '%H:%M',
  T: '%H:%M:%S',
  x: '%m/%d/%y',
  X: '%H:%M:%S',
};

/**
 * Formats a timestamp. `%06N` gives the fraction of a second, truncated to that number of digits. Unknown specifiers
 * are left unchanged.
 */
export function formatTimestamp(format: string, at: EpochMs): string {
  const date = new Date(at);
  const plain = format.replace(/%([cDFhrRTxX])/g, (_, letter: string) => COMPOSED[letter] ?? '');
  return plain.replace(/%(?:0?(\d)?N|([A-Za-z%]))/g, (written, digits?: string, letter?: string) =>
    letter === undefined
      ? `${String(at % 1000).padStart(3, '0')}000000`.slice(0, Number(digits ?? 9))
      : (PARTS[letter]?.(date) ?? written),
  );
}

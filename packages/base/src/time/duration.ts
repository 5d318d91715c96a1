/** Parses and formats durations such as `20`, `20s`, `15seconds`, `2min`, `1h` and `PT1M30S`. */
import { fail, ok, type Result } from '../errors/result.ts';
import { type Milliseconds, milliseconds } from './time.ts';

export type DurationFault = { readonly kind: 'not-a-duration'; readonly text: string };

/** Units are matched by prefix, so longer prefixes come first. */
const UNITS_MS: readonly (readonly [prefix: string, ms: number])[] = [
  ['ms', 1],
  ['us', 0.001],
  ['s', 1000],
  ['m', 60_000],
  ['h', 3_600_000],
];

const ISO_UNITS_SECONDS: Readonly<Record<string, number>> = {
  Y: 365 * 86_400,
  W: 7 * 86_400,
  D: 86_400,
  H: 3600,
  S: 1,
};

/**
 * Parses a duration in the cluster configuration as leniently as Pacemaker does (A0.8). A number without a unit is in
 * seconds, fractions are dropped, and `1m30s` is read as `1m`. Returns undefined if the text is not a duration. Use
 * `parseDuration` for input that must not be misread.
 */
export function parseDurationLeniently(text: string | undefined): Milliseconds | undefined {
  if (text === undefined) return undefined;
  let known = durations.get(text);
  if (known === undefined) {
    known = { ms: read(text.trim()) };
    if (durations.size >= DURATIONS_MAX) durations.clear();
    durations.set(text, known);
  }
  return known.ms;
}

/** Cache of parsed durations, because the same few strings recur constantly. */
const durations = new Map<string, { readonly ms: Milliseconds | undefined }>();
const DURATIONS_MAX = 10_000;

function read(text: string): Milliseconds | undefined {
  if (/^P/i.test(text)) return readIso(text.slice(1).toUpperCase());
  const match = /^\+?(\d{1,15})(?:\.[\d.]*)?\s*([a-z]+|$)/i.exec(text);
  if (match === null) return undefined;
  const unit = unitMs(match[2] ?? '');
  return unit === undefined ? undefined : milliseconds(Math.floor(Number(match[1]) * unit));
}

function unitMs(unit: string): number | undefined {
  const word = unit.toLowerCase();
  return word === '' ? 1000 : UNITS_MS.find(([prefix]) => word.startsWith(prefix))?.[1];
}

/**
 * Parses the part of an ISO 8601 duration after the `P`. The `T` only determines whether `M` means months or minutes.
 */
function readIso(text: string): Milliseconds | undefined {
  if (!/^(\d+[YMWD])*(T?(\d+[HMSYWD])*)$/.test(text) || !/\d/.test(text)) return undefined;
  const [date = '', time = ''] = text.split('T');
  let seconds = 0;
  for (const [part, month] of [
    [date, 30 * 86_400],
    [time, 60],
  ] as const) {
    for (const [, count, unit = ''] of part.matchAll(/(\d+)([A-Z])/g)) {
      seconds += Number(count) * (unit === 'M' ? month : (ISO_UNITS_SECONDS[unit] ?? 0));
    }
  }
  return milliseconds(seconds * 1000);
}

/**
 * Matches complete unit names only. `500milliseconds` is rejected, because prefix matching would read it as minutes.
 */
const PLAIN =
  /^(\d{1,12}(?:\.\d+)?)\s*(|s|secs?|seconds?|ms|msecs?|us|usecs?|m|mins?|minutes?|h|hrs?|hours?)$/i;

/** Matches fractional seconds, as in `PT1.5S`, so that the fraction can be parsed separately. */
const ISO_FRACTION = /^(P.*\d)(\.\d+)S$/i;

/**
 * Strictly parses a duration from user input or an agent parameter. Fractions are kept, and trailing text is an
 * error.
 */
export function parseDuration(text: string): Result<Milliseconds, DurationFault> {
  const trimmed = text.trim();
  const plain = PLAIN.exec(trimmed);
  if (plain !== null) {
    return ok(milliseconds(Math.floor(Number(plain[1]) * (unitMs(plain[2] ?? '') ?? 0))));
  }
  const [, whole = '', fraction = '0'] = ISO_FRACTION.exec(trimmed) ?? [];
  const ms = /^P/i.test(trimmed)
    ? parseDurationLeniently(whole === '' ? trimmed : `${whole}S`)
    : undefined;
  if (ms === undefined) return fail({ kind: 'not-a-duration', text });
  return ok(milliseconds(Math.floor(ms + Number(fraction) * 1000)));
}

/** Formats a duration compactly for display: `1500` → `1.5s`, `90000` → `1m30s`, `800` → `800ms`. */
export function formatDuration(length: Milliseconds): string {
  if (length < 1000) return `${Math.round(length)}ms`;
  if (length < 60_000) return `${Number((length / 1000).toFixed(2))}s`;
  const totalSeconds = Math.round(length / 1000);
  const hours = Math.floor(totalSeconds / 3600);
  const minutes = Math.floor((totalSeconds % 3600) / 60);
  const seconds = totalSeconds % 60;
  return `${hours > 0 ? `${hours}h` : ''}${minutes > 0 ? `${minutes}m` : ''}${seconds > 0 ? `${seconds}s` : ''}`;
}

/**
 * Parses CIB literals as leniently as Pacemaker does, so that a working configuration keeps its meaning. `verify` is
 * strict and reports values that are accepted only because of this leniency.
 */
import { INFINITY, MINUS_INFINITY, score, type Score } from '@holdfast/base';

export { parseDurationLeniently } from '@holdfast/base';

export type Role = 'Stopped' | 'Started' | 'Unpromoted' | 'Promoted';

/** Parses `true yes on y 1` and `false no off n 0`, case-insensitively. Returns undefined for anything else (A0.6). */
export function parseBoolean(text: string | undefined): boolean | undefined {
  if (text === undefined) return undefined;
  if (text === 'true') return true;
  if (text === 'false') return false;
  return BOOLEANS.get(text.toLowerCase());
}

const BOOLEANS: ReadonlyMap<string, boolean> = new Map([
  ...['true', 'yes', 'on', 'y', '1'].map((word): [string, boolean] => [word, true]),
  ...['false', 'no', 'off', 'n', '0'].map((word): [string, boolean] => [word, false]),
]);

/**
 * Parses a role case-insensitively, including the legacy names Master and Slave (A0.3). Returns undefined for
 * anything else.
 */
export function parseRole(text: string | undefined): Role | undefined {
  switch ((text ?? '').toLowerCase()) {
    case 'stopped':
      return 'Stopped';
    case 'started':
      return 'Started';
    case 'unpromoted':
    case 'slave':
      return 'Unpromoted';
    case 'promoted':
    case 'master':
      return 'Promoted';
    default:
      return undefined;
  }
}

/** Parses INFINITY, -INFINITY or a leading integer (A0.4). Returns undefined if the text is none of these. */
export function parseCibScore(text: string | undefined): Score | undefined {
  if (text === undefined) return undefined;
  if (text === 'INFINITY' || text === '+INFINITY') return INFINITY;
  if (text === '-INFINITY') return MINUS_INFINITY;
  const prefix = integerPrefix(text);
  return prefix === undefined ? undefined : score(prefix);
}

/** Returns the integer at the start of `text`, ignoring leading whitespace. */
export function integerPrefix(text: string): number | undefined {
  const match = /^\s*([+-]?\d+)/.exec(text);
  if (match === null) return undefined;
  const value = Number(match[1]);
  return Math.min(Number.MAX_SAFE_INTEGER, Math.max(Number.MIN_SAFE_INTEGER, value));
}

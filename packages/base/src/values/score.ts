import { assert } from '../errors/assert.ts';
import type { Brand } from './brand.ts';
import { fail, ok, type Result } from '../errors/result.ts';

/**
 * The preference of a resource for a node, as an integer in [-INFINITY, INFINITY].
 *
 * INFINITY is 1,000,000 and is unchanged by adding a finite score. -INFINITY takes precedence over INFINITY, so a
 * banned node stays banned regardless of other preferences.
 */
export type Score = Brand<number, 'Score'>;

export const INFINITY: Score = 1_000_000 as Score;
export const MINUS_INFINITY: Score = -1_000_000 as Score;
export const ZERO_SCORE: Score = 0 as Score;

/** Converts `value` to a score, clamping it to ±INFINITY. */
export function score(value: number): Score {
  assert(Number.isInteger(value), 'a score must be an integer');
  return Math.min(INFINITY, Math.max(MINUS_INFINITY, value)) as Score;
}

export function addScores(a: Score, b: Score): Score {
  if (a === MINUS_INFINITY || b === MINUS_INFINITY) return MINUS_INFINITY;
  if (a === INFINITY || b === INFINITY) return INFINITY;
  return score(a + b);
}

export type ScoreFault = { readonly kind: 'not-a-score'; readonly text: string };

/** Parses a score such as `100`, `-5`, `INFINITY`, `+INFINITY` or `-INFINITY`. */
export function parseScore(text: string): Result<Score, ScoreFault> {
  const match = /^([+-]?)(INFINITY|\d{1,9})$/.exec(text.trim());
  if (match === null) return fail({ kind: 'not-a-score', text });
  const magnitude = match[2] === 'INFINITY' ? INFINITY : Number(match[2]);
  return ok(score(match[1] === '-' ? -magnitude : magnitude));
}

export function formatScore(value: Score): string {
  if (value === INFINITY) return 'INFINITY';
  if (value === MINUS_INFINITY) return '-INFINITY';
  return String(value);
}

/** Converts scores and roles between their typed, stored and displayed forms. */

/**
 * Converts a score such as `inf`, `infinity`, `-inf`, `mandatory` or `100` to its stored form, or returns undefined if it
 * is not a valid score.
 */
export function expandScore(word: string): string | undefined {
  if (/^mandatory$/i.test(word)) return 'INFINITY';
  if (/^advisory$/i.test(word)) return '0';
  const match = /^([+-]?)(inf|infinity|\d{1,9})$/i.exec(word);
  if (match === null) return undefined;
  const [, sign = '', magnitude = ''] = match;
  return /^\d/.test(magnitude) ? word : `${sign}INFINITY`;
}

/** Abbreviates `INFINITY` to `inf`, and leaves other scores unchanged. */
export function abbreviateScore(score: string): string {
  return score.replace(/INFINITY$/, 'inf');
}

export const ROLES: readonly string[] = [
  'Started',
  'Stopped',
  'Promoted',
  'Unpromoted',
  'Master',
  'Slave',
];

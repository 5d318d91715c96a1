/** The `on-fail` policies that a failure can trigger (A2.7.11). */

/** Ordered from least to most severe. If there are several failures, the most severe policy applies. */
const ON_FAIL = [
  'ignore',
  'demote',
  'restart',
  'reset-remote',
  'restart-container',
  'ban',
  'block',
  'stop',
  'standby',
  'fence',
] as const;
export type FailedOperationOnFail = (typeof ON_FAIL)[number];

export function isHarderOnFail(a: FailedOperationOnFail, b: FailedOperationOnFail): boolean {
  return ON_FAIL.indexOf(a) > ON_FAIL.indexOf(b);
}

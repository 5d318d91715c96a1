/**
 * Fraction of the operation's timeout that is held in reserve, so that an action that waits can still finish in time.
 */

const MARGIN_SHARE = 0.2;
const MARGIN_MAX_MS = 5000;

/** Returns the operation's timeout minus a margin, in milliseconds, or Infinity if the caller gave no timeout. */
export function operationBudgetMs(context: {
  readonly meta?: Readonly<Record<string, string>>;
}): number {
  const timeoutMs = Number(context.meta?.['timeout']);
  if (!(timeoutMs > 0)) return Infinity;
  return Math.floor(timeoutMs - Math.min(MARGIN_MAX_MS, timeoutMs * MARGIN_SHARE));
}

/** The standard way for a test to wait for a condition in real time. */
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';

/** The timeout is generous, because it only determines how soon a failing test fails. */
const TIMEOUT_MS = 60_000;
/** By default the pause between attempts grows with the time already waited, within these bounds. */
const INTERVAL_MS_MIN = 5;
const INTERVAL_MS_MAX = 100;
const REPORT_LENGTH_MAX = 4000;

export type WaitOptions = {
  readonly timeoutMs?: number;
  readonly intervalMs?: number;
  /** Returns context for the error message, such as a log. Called only after the timeout. */
  readonly describe?: () => unknown;
};

const NO_RESULT = Symbol('no result');

/**
 * Calls `check` until it returns `true`. Any other result describes what the check saw instead.
 * Rejects with the last such result after the timeout, even if `check` itself hangs. An error
 * that `check` throws ends the wait immediately.
 */
export async function eventually(
  what: string,
  check: () => unknown,
  options: WaitOptions = {},
): Promise<void> {
  await eventuallyValue(what, check, (result) => result === true, options);
}

/** Like `eventually`, but returns the first result of `read` that `accept` accepts. */
export async function eventuallyValue<Value>(
  what: string,
  read: () => Value | Promise<Value>,
  accept: (value: Value) => boolean,
  { timeoutMs = TIMEOUT_MS, intervalMs, describe }: WaitOptions = {},
): Promise<Value> {
  const startedAt = performance.now();
  const waitedMs = (): number => performance.now() - startedAt;
  const pauseMs = (): number =>
    intervalMs ?? Math.min(INTERVAL_MS_MIN + waitedMs() / 20, INTERVAL_MS_MAX);
  let last: Value | typeof NO_RESULT = NO_RESULT;
  for (let isFinalAttempt = false; !isFinalAttempt;) {
    // One attempt starts after the deadline, so that a stalled test process does not time out.
    isFinalAttempt = waitedMs() >= timeoutMs;
    const result = await within(timeoutMs, read());
    if (result === NO_RESULT) break;
    if (accept(result)) return result;
    last = result;
    await sleep(pauseMs());
  }
  const seen = last === NO_RESULT ? 'nothing (the check did not return)' : format(last);
  const context =
    describe === undefined ? '' : `\n${format(await within<unknown>(timeoutMs, describe()))}`;
  throw new Error(`timed out after ${timeoutMs / 1000} s: ${what}; last saw: ${seen}${context}`);
}

async function within<Value>(
  timeoutMs: number,
  pending: Value | Promise<Value>,
): Promise<Value | typeof NO_RESULT> {
  if (!(pending instanceof Promise)) return pending;
  let timer: NodeJS.Timeout | undefined;
  const expired = new Promise<typeof NO_RESULT>((resolve) => {
    timer = setTimeout(resolve, timeoutMs, NO_RESULT);
  });
  try {
    return await Promise.race([pending, expired]);
  } finally {
    clearTimeout(timer);
  }
}

/** Keeps the end of a long text, because the end of a log is its most recent part. */
function format(value: unknown): string {
  const text = typeof value === 'string' ? value : inspect(value, { depth: 6, breakLength: 100 });
  return text.length > REPORT_LENGTH_MAX ? `…${text.slice(-REPORT_LENGTH_MAX)}` : text;
}

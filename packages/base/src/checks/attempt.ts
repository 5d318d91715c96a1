/** What all network checks share: the time limit, the expected text, and the meaning of an error. */
import { lookup } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { errorMessage } from '../errors/text.ts';
import type { CheckAnswer } from '../values/check-answer.ts';

const READ_MIB_MAX = 1;
/** The checking host has run out of descriptors, memory or local ports. */
const LOCAL_ERRORS = /^(EMFILE|ENFILE|ENOMEM|ENOBUFS|EAGAIN|EADDRNOTAVAIL)$/;

export const TEXT_MISSING: CheckAnswer = {
  result: 'failed',
  reason: 'the response does not contain the expected text',
  isDefinite: true,
};

export class CheckAttempt {
  readonly #controller = new AbortController();
  readonly signal: AbortSignal = this.#controller.signal;
  /** The time limit, as the end of a sentence. */
  readonly within: string;
  /** The name that is being resolved. A timeout during that time is not the service's. */
  resolving: string | undefined;

  constructor(timeoutMs: number) {
    this.within = `within ${timeoutMs / 1000} s`;
  }

  readonly abort = (): void => {
    this.#controller.abort();
  };

  readonly lookup: LookupFunction = (name, options, callback) => {
    this.resolving = name;
    lookup(name, options, (...result) => {
      this.resolving = undefined;
      callback(...result);
    });
  };
}

/** The server works, but does not serve this client. */
export function refusal(message: string): CheckAnswer {
  return { result: 'passed', notices: [{ code: 'check-refused', message }] };
}

/** The server has responded, but the response does not show whether the service works. */
export function inconclusive(reason: string): CheckAnswer {
  return { result: 'unknown', reason, hasResponded: true };
}

export function answerToError(cause: unknown, attempt: CheckAttempt): CheckAnswer {
  const { signal, resolving, within } = attempt;
  if (signal.aborted)
    return resolving === undefined
      ? { result: 'failed', reason: `no response ${within}` }
      : { result: 'unknown', reason: `${resolving} was not resolved ${within}` };
  // A name with several addresses has an error for each.
  const errors = (
    cause instanceof AggregateError ? cause.errors : [cause]
  ) as NodeJS.ErrnoException[];
  const isLocal = errors.every(
    ({ code = '', syscall }) => syscall === 'getaddrinfo' || LOCAL_ERRORS.test(code),
  );
  return { result: isLocal ? 'unknown' : 'failed', reason: errorMessage(cause).trim() };
}

/** Reads until the text has arrived. The reasons quote neither the text nor the response, which may be secret. */
export async function readExpected(
  stream: AsyncIterable<Buffer>,
  expected: string,
  { signal, within }: CheckAttempt,
): Promise<CheckAnswer> {
  const text = Buffer.from(expected);
  let [tail, bytes] = [Buffer.alloc(0), 0];
  try {
    for await (const chunk of stream) {
      const joined = Buffer.concat([tail, chunk]);
      if (joined.includes(text)) return { result: 'passed' };
      tail = joined.subarray(-text.length);
      bytes += chunk.length;
      if (bytes >= READ_MIB_MAX * 2 ** 20)
        return inconclusive(`the expected text is not in the first ${READ_MIB_MAX} MiB`);
    }
  } catch (cause) {
    if (!signal.aborted) throw cause;
  }
  return signal.aborted
    ? { result: 'failed', reason: `the expected text did not arrive ${within}` }
    : TEXT_MISSING;
}

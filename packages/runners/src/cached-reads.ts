/** Reads from storage that may stall, and falls back to the last result. */
import { isDoneWithin } from './time-limit.ts';

/** How long a caller that has an earlier result waits for a newer one. */
export const REFRESH_MS_MAX = 1000;

type Entry<Value> = { value?: Value | undefined; done: Promise<void>; isQueued: boolean };

/** The reads of one key run one at a time, so that a stall occupies only one thread. */
export class CachedReads<Value> {
  readonly #entries = new Map<string, Entry<Value>>();
  readonly #isUsable: (value: Value) => boolean;

  /** `isUsable` selects the results that are better than waiting. */
  constructor(isUsable: (value: Value) => boolean) {
    this.#isUsable = isUsable;
  }

  last(key: string): Value | undefined {
    return this.#entries.get(key)?.value;
  }

  /** `read` must not reject. If it returns undefined, the key is forgotten. */
  async refresh(key: string, read: () => Promise<Value | undefined>): Promise<void> {
    const entry: Entry<Value> = this.#entries.get(key) ?? {
      done: Promise.resolve(),
      isQueued: false,
    };
    this.#entries.set(key, entry);
    if (!entry.isQueued) {
      entry.isQueued = true;
      const done: Promise<void> = entry.done.then(async () => {
        entry.isQueued = false;
        entry.value = await read();
        if (entry.value === undefined && entry.done === done) this.#entries.delete(key);
      });
      entry.done = done;
    }
    const hasFallback = entry.value !== undefined && this.#isUsable(entry.value);
    await (hasFallback ? isDoneWithin(entry.done, REFRESH_MS_MAX) : entry.done);
  }
}

/** The simulation log with virtual timestamps, and a hash that is the same for identical runs. */
import type { WorldMs } from './event-queue.ts';

export type HistoryEvent = { readonly at: WorldMs; readonly who: string; readonly text: string };

export class History {
  readonly events: HistoryEvent[] = [];
  #hash = 0x811c9dc5;

  add(at: WorldMs, who: string, text: string): void {
    this.events.push({ at, who, text });
    this.mark(at);
    this.#fold(who);
    this.#fold(text);
  }

  /** Adds a value to the hash without logging it. */
  mark(value: number): void {
    this.#hash = Math.imul(this.#hash ^ (value | 0), 0x01000193) >>> 0;
  }

  hash(): string {
    return this.#hash.toString(16).padStart(8, '0');
  }

  /** Formats the last `count` events as lines. The default is all events. */
  lines(count = this.events.length): readonly string[] {
    return this.events
      .slice(-count)
      .map(({ at, who, text }) => `${clock(at)}  ${who.padEnd(8)} ${text}`);
  }

  #fold(text: string): void {
    let hash = this.#hash;
    for (let index = 0; index < text.length; index += 1) {
      hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
    }
    this.#hash = hash >>> 0;
  }
}

/** Formats virtual time as seconds with millisecond precision, such as `83.207`. */
function clock(at: WorldMs): string {
  return (at / 1000).toFixed(3).padStart(8);
}

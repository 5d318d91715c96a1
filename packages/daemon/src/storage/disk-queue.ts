/** Runs disk operations one at a time, and answers for them while the disk hangs, so that no caller waits forever. */
import { errorMessage } from '@holdfast/base';

/** The error of a disk that hangs. Other members recognize this text, which has been the same in every release. */
export const DISK_HANGS = 'a write is hanging';

const HANG_MS = 20_000;

export type DiskOperation = {
  readonly run: () => Promise<void>;
  /** Called with the real result, however late it is. */
  readonly onEnd: (fault: string | undefined) => void;
  /** If set, the operation still runs after a hang, because it completes or undoes an earlier one. */
  readonly deferredAs?: 'commit' | 'discard' | undefined;
};

type Queued = DiskOperation & { readonly answer: (fault: string | undefined) => void };

export class DiskQueue {
  readonly #onHang: () => void;
  readonly #hangMs: number;
  /** The first operation is the one in progress. */
  #queued: Queued[] = [];
  #isHung = false;

  constructor(onHang: () => void, hangMs = HANG_MS) {
    this.#onHang = onHang;
    this.#hangMs = hangMs;
  }

  get isIdle(): boolean {
    return this.#queued.length === 0;
  }

  /** Resolves with the error message, or with undefined on success. */
  add(operation: DiskOperation): Promise<string | undefined> {
    return new Promise((answer) => {
      this.#queued.push({ ...operation, answer });
      if (this.#isHung) this.#failAll();
      else if (this.#queued.length === 1) void this.#work();
    });
  }

  async #work(): Promise<void> {
    for (let next = this.#queued[0]; next !== undefined; next = this.#queued[0]) {
      const stopTimer = this.#startTimer();
      const fault = await next.run().then(() => undefined, errorMessage);
      stopTimer();
      this.#isHung = false;
      next.onEnd(fault);
      next.answer(fault);
      this.#queued.shift();
    }
  }

  /** The time is counted in two halves, so that a single pause of the whole process is not taken for a hang. */
  #startTimer(): () => void {
    let halves = 0;
    const timer = setInterval(() => {
      halves += 1;
      if (halves < 2) return;
      this.#isHung = true;
      this.#failAll();
      this.#onHang();
    }, this.#hangMs / 2).unref();
    return () => {
      clearInterval(timer);
    };
  }

  #failAll(): void {
    for (const { answer } of this.#queued) answer(DISK_HANGS);
    this.#queued = this.#queued
      .filter(({ deferredAs }, index) => index === 0 || deferredAs !== undefined)
      .filter(
        ({ deferredAs }, index, all) => index < 2 || deferredAs !== all[index - 1]?.deferredAs,
      );
  }
}

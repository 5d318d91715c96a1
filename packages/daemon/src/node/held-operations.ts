/** Delays an operation until its preparation has ended. The executor still gets exactly one result for it. */
import { type CallId, milliseconds, OCF, wallClockNow } from '@holdfast/base';
import type { OperationResult } from '@holdfast/executor';
import type { NodeInput } from '@holdfast/node';

export class HeldOperations {
  readonly #calls = new Set<CallId>();
  readonly #onExit: (input: NodeInput) => void;

  constructor(onExit: (input: NodeInput) => void) {
    this.#onExit = onExit;
  }

  /** If `preparation` has a result, that replaces the run. */
  start(
    call: CallId,
    preparation: Promise<OperationResult | undefined> | undefined,
    run: () => void,
  ): void {
    if (preparation === undefined) {
      run();
      return;
    }
    this.#calls.add(call);
    void preparation.then((refusal) => {
      if (!this.#calls.delete(call)) return;
      if (refusal === undefined) run();
      else this.#onExit({ kind: 'exited', call, result: refusal });
    });
  }

  /** Returns false if the operation is not held. */
  kill(call: CallId): boolean {
    if (!this.#calls.delete(call)) return false;
    const times = { startedAt: wallClockNow(), execMs: milliseconds(0) };
    const reason = 'the operation was canceled before its agent had started';
    const result = { rc: OCF.error, status: 'error', reason, output: '', ...times } as const;
    setImmediate(this.#onExit, { kind: 'exited', call, result });
    return true;
  }
}

/**
 * Cancels an operation in a plugin process. The operation's context then aborts pending waits and rejects all further
 * calls.
 */
import { setMaxListeners } from 'node:events';
import type { AgentContext } from '@holdfast/agent';

/** The cancellation state of one operation. */
export class PluginCancellation {
  readonly #controller = new AbortController();
  #callsUnderWay = 0;

  constructor() {
    // An action may wait for many commands at once.
    setMaxListeners(0, this.#controller.signal);
  }

  /** The abort signal for the context that is passed to `guard`. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /**
   * Whether the operation has been canceled but a context call is still in progress. A file write is always completed,
   * so that the next operation never sees a partial file.
   */
  get isFinishing(): boolean {
    return this.signal.aborted && this.#callsUnderWay > 0;
  }

  cancel(): void {
    this.#controller.abort();
  }

  guard(context: AgentContext): AgentContext {
    const { files, processes } = context;
    const call = <Value>(act: () => Promise<Value>): Promise<Value> => this.#call(act);
    return {
      ...context,
      run: (command, options) => call(() => context.run(command, options)),
      launch: (command, options) => call(() => context.launch(command, options)),
      files: {
        read: (path) => call(() => files.read(path)),
        write: (path, text) => call(() => files.write(path, text)),
        remove: (path) => call(() => files.remove(path)),
      },
      processes: {
        info: (pid) => call(() => processes.info(pid)),
        signal: (pid, signal) => call(() => processes.signal(pid, signal)),
      },
      sleep: (ms) => call(() => context.sleep(ms)),
    };
  }

  async #call<Value>(act: () => Promise<Value>): Promise<Value> {
    this.#refuseCancelled();
    this.#callsUnderWay += 1;
    try {
      return await act();
    } finally {
      this.#callsUnderWay -= 1;
      this.#refuseCancelled();
    }
  }

  #refuseCancelled(): void {
    if (this.signal.aborted) throw new Error('the operation was cancelled');
  }
}

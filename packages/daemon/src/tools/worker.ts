/**
 * Runs tools that may compute for a long time in a worker thread, so that the main thread stays free to manage the
 * cluster. The thread starts on demand and exits after an idle period.
 */
import { Worker } from 'node:worker_threads';
import { assert } from '@holdfast/base';
import { installedProgram } from '@holdfast/base/installation';
import {
  CRM_EXIT,
  type ToolCall,
  type ToolRequest,
  type ToolResult,
} from '@holdfast/pacemaker-tools';
import type { ApiAccess } from '../api/access/access.ts';
import type { CibReading } from '../api/configuration/cib-document.ts';
import { type CheckName, type RequestChecker, requestChecker } from '../api/request-checks.ts';
import { SCHEDULER_MEMORY } from '../scheduler/worker.ts';

export type ToolThreadInput =
  | { readonly kind: 'call'; readonly id: number; readonly call: ToolCall }
  | {
      readonly kind: 'check';
      readonly id: number;
      readonly name: CheckName;
      readonly args: readonly unknown[];
    }
  | { readonly kind: 'answer'; readonly id: number; readonly answer: unknown }
  | {
      readonly kind: 'cib';
      readonly id: number;
      readonly reading: Partial<CibReading> & Pick<CibReading, 'cib'>;
      readonly access: ApiAccess;
    }
  /** The client has disconnected. The tool runs its cleanup (`finally`) and exits. */
  | { readonly kind: 'abandon'; readonly id: number }
  /** The call is closed, and its state can be dropped. */
  | { readonly kind: 'gone'; readonly id: number };

export type ToolThreadOutput =
  | { readonly kind: 'asks'; readonly id: number; readonly request: ToolRequest }
  | { readonly kind: 'ended'; readonly id: number; readonly result: ToolResult }
  | { readonly kind: 'checked'; readonly id: number; readonly value: unknown }
  | { readonly kind: 'broken'; readonly id: number; readonly words: string };

/** The next step of a call: a request or the final result. */
export type ToolStep =
  | { readonly done: false; readonly value: ToolRequest }
  | { readonly done: true; readonly value: ToolResult };

export type ToolRun = {
  readonly begin: () => Promise<ToolStep>;
  readonly answer: (answer: unknown) => Promise<ToolStep>;
  readonly answerCib: (reading: CibReading, access: ApiAccess) => Promise<ToolStep>;
  readonly abandon: () => Promise<ToolStep>;
  /** Must be called when the call ends, whatever the outcome. */
  readonly close: () => void;
};

const IDLE_MS = 60_000;
/** Maximum time that the thread may compute without producing any output. */
const BUSY_MS_MAX = 120_000;

type Waiting = {
  readonly resolve: (output: ToolThreadOutput) => void;
  readonly reject: (cause: Error) => void;
};

/** A single thread shared by long-running calls. Tracks which document the thread already has. */
export class ToolWorker {
  readonly #idleMs: number;
  readonly #busyMsMax: number;
  readonly #waiting = new Map<number, Waiting>();
  readonly #open = new Set<number>();
  #worker: Worker | undefined;
  #sent: CibReading['root'] | undefined;
  #timer: NodeJS.Timeout | undefined;
  #busyTimer: NodeJS.Timeout | undefined;
  #last = 0;

  constructor(idleMs = IDLE_MS, busyMsMax = BUSY_MS_MAX) {
    this.#busyMsMax = busyMsMax;
    this.#idleMs = idleMs;
  }

  readonly check: RequestChecker = requestChecker(async (name, args) => {
    const id = this.#begin();
    try {
      const output = await this.#send({ kind: 'check', id, name, args });
      if (output.kind === 'checked') return output.value;
      throw new Error(output.kind === 'ended' ? output.result.stderr.trim() : `${name} failed`);
    } finally {
      this.#end(id);
    }
  });

  run(call: ToolCall): ToolRun {
    const id = this.#begin();
    return {
      begin: () => this.#say({ kind: 'call', id, call }),
      answer: (answer) => this.#say({ kind: 'answer', id, answer }),
      answerCib: ({ cib, root }, access) => {
        const reading = root === this.#sent ? { cib } : { cib, root };
        this.#sent = root;
        return this.#say({ kind: 'cib', id, reading, access });
      },
      abandon: () => this.#say({ kind: 'abandon', id }),
      close: () => {
        this.#end(id);
      },
    };
  }

  /** Terminates the thread. The next call starts a new one. */
  async close(): Promise<void> {
    clearTimeout(this.#timer);
    clearTimeout(this.#busyTimer);
    this.#busyTimer = undefined;
    const worker = this.#worker;
    this.#worker = undefined;
    this.#sent = undefined;
    await worker?.terminate();
  }

  #begin(): number {
    this.#last += 1;
    this.#open.add(this.#last);
    clearTimeout(this.#timer);
    return this.#last;
  }

  async #say(input: ToolThreadInput): Promise<ToolStep> {
    const output = await this.#send(input);
    if (output.kind === 'asks') return { done: false, value: output.request };
    assert(output.kind === 'ended', 'a tool either makes a request or ends');
    return { done: true, value: output.result };
  }

  #send(input: ToolThreadInput): Promise<ToolThreadOutput> {
    return new Promise((resolve, reject) => {
      this.#waiting.set(input.id, { resolve, reject });
      this.#worker ??= this.#start();
      this.#worker.postMessage(input);
      if (this.#busyTimer === undefined) this.#restartBusyTimer();
    });
  }

  #restartBusyTimer(): void {
    clearTimeout(this.#busyTimer);
    this.#busyTimer = undefined;
    if (this.#waiting.size === 0) return;
    this.#busyTimer = setTimeout(() => {
      this.#abortAll();
    }, this.#busyMsMax).unref();
  }

  #abortAll(): void {
    const stderr = `aborted: this command, or one queued before it, ran for more than ${this.#busyMsMax / 1000} s\n`;
    const result = { code: CRM_EXIT.timeout, stdout: '', stderr };
    for (const [id, { resolve }] of this.#waiting) resolve({ kind: 'ended', id, result });
    this.#waiting.clear();
    void this.close();
  }

  #end(id: number): void {
    this.#open.delete(id);
    this.#worker?.postMessage({ kind: 'gone', id } satisfies ToolThreadInput);
    if (this.#open.size > 0) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.close(), this.#idleMs);
    this.#timer.unref();
  }

  #start(): Worker {
    const worker = new Worker(installedProgram('tool-thread'), {
      resourceLimits: SCHEDULER_MEMORY,
    });
    worker.unref();
    worker.on('message', (output: ToolThreadOutput) => {
      this.#onOutput(output);
    });
    let cause = new Error('the worker thread for long-running commands has exited');
    worker.on('error', (error: Error) => {
      cause = error;
    });
    // Reject the pending calls, which would otherwise never complete.
    worker.on('exit', () => {
      if (this.#worker !== worker) return;
      this.#worker = undefined;
      this.#sent = undefined;
      for (const { reject } of this.#waiting.values()) reject(cause);
      this.#waiting.clear();
      this.#restartBusyTimer();
    });
    return worker;
  }

  #onOutput(output: ToolThreadOutput): void {
    const waiting = this.#waiting.get(output.id);
    this.#waiting.delete(output.id);
    this.#restartBusyTimer();
    if (output.kind === 'broken') waiting?.reject(new Error(output.words));
    else waiting?.resolve(output);
  }
}

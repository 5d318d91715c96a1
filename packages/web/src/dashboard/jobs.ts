/** The computations that the dashboard's main thread hands to its worker threads. */
import { fail, type Result } from '@holdfast/base';
import { installedProgram } from '@holdfast/base/installation';
import type { RpcFault } from '@holdfast/ipc';
import { Worker } from 'node:worker_threads';
import type { QUERIES } from './views/queries.ts';
import type { Parameters } from './views/request.ts';

export type Job = {
  readonly query: keyof typeof QUERIES;
  readonly parameters: Parameters;
  readonly secret: string;
  readonly user: string;
  /** For an action, the version of the configuration on which its preview was based. */
  readonly base?: string;
};

/** The value is JSON text. */
export type JobResult = Result<string, RpcFault>;
export type JobRunner = { run(job: Job): Promise<JobResult>; close(): void };

const QUEUED_MAX = 16;
const JOB_MS_MAX = 120_000;
const IDLE_MS = 60_000;
const HEAP_LIMITS = { maxOldGenerationSizeMb: 512, maxYoungGenerationSizeMb: 12 };

/**
 * Runs jobs one at a time in a thread, so that the scheduler never delays a health check. The thread starts on demand
 * and exits when it is idle.
 */
export class JobThread implements JobRunner {
  readonly #root: string;
  #worker: Worker | undefined;
  #last: Promise<unknown> = Promise.resolve();
  #queued = 0;
  #timer: NodeJS.Timeout | undefined;
  #finish: ((result: JobResult) => void) | undefined;
  #isClosed = false;

  constructor(root: string) {
    this.#root = root;
  }

  async run(job: Job): Promise<JobResult> {
    if (this.#queued >= QUEUED_MAX)
      return fail({ code: 'not-ready', message: 'The dashboard is busy; try again in a moment.' });
    this.#queued += 1;
    const result = this.#last.then(() => this.#send(job));
    this.#last = result;
    return result.finally(() => (this.#queued -= 1));
  }

  close(): void {
    this.#isClosed = true;
    this.#stop('the web process is stopping');
  }

  #send(job: Job): Promise<JobResult> {
    if (this.#isClosed)
      return Promise.resolve(fail({ code: 'not-ready', message: 'The web process is stopping.' }));
    return new Promise((resolve) => {
      this.#stopAfter(JOB_MS_MAX);
      this.#finish = (result) => {
        this.#finish = undefined;
        this.#stopAfter(IDLE_MS);
        resolve(result);
      };
      (this.#worker ??= this.#start()).postMessage(job);
    });
  }

  #start(): Worker {
    const worker = new Worker(installedProgram('web-thread'), {
      workerData: this.#root,
      resourceLimits: HEAP_LIMITS,
    });
    worker.on('message', (result: JobResult) => {
      if (worker === this.#worker) this.#finish?.(result);
    });
    worker.on('error', (cause: Error) => {
      if (worker === this.#worker) this.#stop(cause.message);
    });
    return worker;
  }

  #stopAfter(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#stop(`it took longer than ${delayMs / 1000} s`);
    }, delayMs).unref();
  }

  #stop(reason: string): void {
    void this.#worker?.terminate();
    this.#worker = undefined;
    this.#finish?.(fail({ code: 'failed', message: `The calculation was abandoned: ${reason}.` }));
  }
}

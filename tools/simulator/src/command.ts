/** Code shared by this package's programs: option handling, output and worker threads. */
import { Worker, type WorkerOptions } from 'node:worker_threads';
import type { Result } from '@holdfast/base';

const EXIT_VIOLATION = 1;
const EXIT_USAGE = 64;
/** Nearly all objects of a run are short-lived, so a large young generation saves collections. */
const LIMITS = { maxYoungGenerationSizeMb: 192 };

/** Runs a program with its options and resolves to the exit code. `run` resolves to true if all invariants held. */
export async function runCommand<Options extends { readonly isHelp: boolean }>(
  read: Result<Options, string>,
  usage: string,
  run: (options: Options) => Promise<boolean>,
): Promise<number> {
  // The reader may have closed the pipe.
  process.stdout.on('error', () => process.exit());
  if (!read.ok) {
    process.stderr.write(`${read.fault}\n\n${usage}\n`);
    return EXIT_USAGE;
  }
  if (read.value.isHelp) {
    printLine(usage);
    return 0;
  }
  return (await run(read.value)) ? 0 : EXIT_VIOLATION;
}

export function printLine(line: string): void {
  process.stdout.write(`${line}\n`);
}

export function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}

/** Runs one thread per share of the work and resolves when all have exited. `onMessage` can stop all threads. */
export async function runThreads(
  script: URL,
  shares: readonly unknown[],
  onMessage: (message: unknown, stopAll: () => void) => void,
  options: WorkerOptions = {},
): Promise<void> {
  const threads: Worker[] = [];
  let isStopped = false;
  const stopAll = (): void => {
    isStopped = true;
    for (const thread of threads) void thread.terminate();
  };
  const runShare = (workerData: unknown): Promise<void> =>
    new Promise((resolve, reject) => {
      const worker = new Worker(script, { ...options, workerData, resourceLimits: LIMITS });
      threads.push(worker);
      worker.on('message', (message: unknown) => {
        onMessage(message, stopAll);
      });
      worker.on('error', reject);
      worker.on('exit', (code) => {
        if (code === 0 || isStopped) resolve();
        else reject(new Error(`a simulation thread exited with code ${code}`));
      });
    });
  await Promise.all(shares.map(runShare));
}

// Keeps a long wait from being silent. Imports only Node.js modules, because it runs before `npm ci`.
//
// The timer runs in its own thread, because the main thread blocks while it writes files or runs a compiler.
import { writeSync } from 'node:fs';
import { parentPort, Worker, workerData } from 'node:worker_threads';

/** No wait may be silent for more than 5 s. The rest is a margin for a busy machine. */
const SILENCE_MS = 3000;
const STDERR = 2;

/** @type {typeof import('./progress.d.mts').startProgress} */
export function startProgress(activity, silenceMs = SILENCE_MS) {
  const worker = new Worker(new URL(import.meta.url), {
    workerData: { progress: { activity, silenceMs } },
    execArgv: [],
  });
  worker.unref();
  return {
    setActivity: (text) => worker.postMessage(text),
    noteOutput: () => worker.postMessage(null),
    stop: async () => void (await worker.terminate()),
  };
}

/** @param {{ activity: string, silenceMs: number }} options */
function printWhileSilent({ activity, silenceMs }) {
  let current = activity;
  const timer = setInterval(() => {
    try {
      writeSync(STDERR, `      …  still ${current}\n`);
    } catch {
      // A full or closed pipe must not end the program.
    }
  }, silenceMs);
  parentPort?.on('message', (/** @type {string | null} */ text) => {
    if (text === null) timer.refresh();
    else current = text;
  });
}

if (workerData?.progress !== undefined) printWhileSilent(workerData.progress);

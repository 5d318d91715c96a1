// Decides how many tests run at the same time.
import { availableParallelism } from 'node:os';
import { watchIdleCores } from './cpu.mjs';
import { canIsolateTests } from './processes.mjs';

/**
 * System tests run daemons whose timeouts are real. They keep part of the CPU free, and no test
 * counts for less than a minimum, because even one that mostly waits has bursts of work.
 */
const CPU_SHARE = 0.9;
const LOAD_MIN = 0.2;
/** Recorded loads are averages from another machine. If cores stay idle, the queue exceeds its capacity by up to this factor. */
const OVERBOOKING_MAX = 1.5;
const IDLE_CORES_MIN = 0.5;
const IDLE_WINDOW_MS = 5000;

/** @typedef {{ seconds: number, cpuSeconds: number, run: () => Promise<unknown> }} Job */

/** @param {Job} job */
const loadOf = ({ seconds, cpuSeconds }) => Math.max(LOAD_MIN, cpuSeconds / seconds);

/** Without namespaces, two tests could use the same address and port. */
const usualCapacity = () => (canIsolateTests() ? availableParallelism() * CPU_SHARE : 0);

/**
 * Runs the jobs, always starting the longest one that keeps the total load, in cores, within `capacity`.
 *
 * @param {Job[]} jobs
 * @param {number} capacity
 */
export async function runQueue(jobs, capacity = usualCapacity()) {
  const waiting = jobs.toSorted((a, b) => b.seconds - a.seconds);
  const active = new Map();
  let isIdle = false;
  while (waiting.length + active.size > 0) {
    const used = [...active.keys()].reduce((sum, job) => sum + loadOf(job), 0);
    const free = capacity * (isIdle ? OVERBOOKING_MAX : 1) - used;
    const index = waiting.findIndex((job) => active.size === 0 || loadOf(job) <= free);
    if (index === -1) {
      isIdle = await untilEndOrWindow([...active.values()]);
    } else {
      isIdle = false;
      const [job] = waiting.splice(index, 1);
      active.set(
        job,
        job.run().then(() => active.delete(job)),
      );
    }
  }
}

/** Resolves to true if no job has ended during one window, and the machine had idle cores. */
function untilEndOrWindow(ends) {
  const idleCores = watchIdleCores();
  let timer;
  const window = new Promise((resolve) => {
    timer = setTimeout(() => resolve(idleCores() >= IDLE_CORES_MIN), IDLE_WINDOW_MS);
  });
  return Promise.race([window, Promise.race(ends).then(() => false)]).finally(() =>
    clearTimeout(timer),
  );
}

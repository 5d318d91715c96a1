/**
 * Suspends the ring while the main thread is stalled. The node then looks frozen, so its peers take over. If all nodes
 * are stalled, none of them is able to fence, and they recover as from any other freeze.
 */
import { formatDuration, milliseconds, note, type Note } from '@holdfast/base';
import { MAIN_THREAD_STALL_MS_MAX } from '@holdfast/totem';

/** Unanswered checks are counted instead of time, because a pause of the whole machine is not a stall. */
const CHECKS = 6;

/** The number of checks since the main thread last responded. Both threads share it. */
export type MissedChecks = Int32Array;

export function newMissedChecks(): MissedChecks {
  return new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
}

/** Runs on the main thread. */
export function answerProgressCheck(missed: MissedChecks): void {
  Atomics.store(missed, 0, 0);
  Atomics.notify(missed, 0);
}

/** Runs on the ring thread. `ask` must make the main thread call `answerProgressCheck`. */
export function watchMainThread(
  missed: MissedChecks,
  { ask, log }: { readonly ask: () => void; readonly log: (entry: Note) => void },
  limitMs: number = MAIN_THREAD_STALL_MS_MAX,
): void {
  setInterval(() => {
    const count = Atomics.add(missed, 0, 1) + 1;
    if (count === 1) ask();
    if (count <= CHECKS) return;
    const text = `holdfastd made no progress for ${formatDuration(milliseconds(limitMs))}, so this node stopped responding to its peers; check the kernel log for hung disks and for a shortage of memory`;
    log(note('critical', 'stalled', text));
    Atomics.wait(missed, 0, count);
  }, limitMs / CHECKS).unref();
}

/**
 * Sets the scheduling priority of the ring thread. The token is delayed whenever this thread has to wait for a CPU,
 * and SCHED_RR prevents other programs from causing such waits. Only this thread gets real-time priority, because the
 * daemon's other work must never starve the host.
 */
import { execFile } from 'node:child_process';
import { readdirSync, readlinkSync } from 'node:fs';
import { constants, setPriority } from 'node:os';

/** Higher than ordinary real-time work, but lower than the kernel threads that handle disk I/O. */
const REAL_TIME_PRIORITY = 50;

/** Raises the calling thread's priority as far as the host allows, and returns a description of the result. */
export async function raiseRingThreadPriority(): Promise<string> {
  const thread = threadId();
  if (thread !== undefined && (await isRealTime(thread))) return `SCHED_RR ${REAL_TIME_PRIORITY}`;
  try {
    // On Linux, 0 refers to the calling thread, not the whole process.
    setPriority(0, constants.priority.PRIORITY_HIGHEST);
    return `nice ${constants.priority.PRIORITY_HIGHEST} (the host does not allow SCHED_RR)`;
  } catch {
    return 'normal priority (the host allows neither SCHED_RR nor a lower nice value)';
  }
}

/** Requests SCHED_RR by running `chrt`, without blocking this thread. Returns true on success. */
function isRealTime(thread: string): Promise<boolean> {
  const args = ['-r', '-p', String(REAL_TIME_PRIORITY), thread];
  return new Promise((resolve) => {
    execFile('chrt', args, { timeout: 5000 }, (cause) => {
      resolve(cause === null);
    });
  });
}

/**
 * Raises the priority of V8's compiler and garbage collector threads, because the ring thread waits for them. Call
 * this before the process has any other threads. The calling thread and the programs that it starts keep their
 * priority.
 */
export function raiseV8ThreadPriority(): void {
  for (const thread of helperIds()) {
    try {
      setPriority(thread, constants.priority.PRIORITY_HIGHEST);
    } catch {
      // The thread has exited or permission was denied. In the latter case, the ring thread will occasionally have to
      // wait for V8's threads.
    }
  }
}

function helperIds(): readonly number[] {
  try {
    const all = readdirSync('/proc/self/task').map(Number);
    return all.filter((id) => id !== process.pid);
  } catch {
    return [];
  }
}

function threadId(): string | undefined {
  try {
    return readlinkSync('/proc/thread-self').split('/').at(-1);
  } catch {
    return undefined;
  }
}

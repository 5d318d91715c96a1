/** Terminates the child processes of a test. */
import type { ChildProcess } from 'node:child_process';

/**
 * Sends `signal` if it is given, and waits until the process has exited. Returns the exit code, or null if a signal
 * terminated the process.
 */
export async function stopProcess(
  child: ChildProcess,
  signal?: NodeJS.Signals,
): Promise<number | null> {
  if (child.exitCode !== null || child.signalCode !== null) return child.exitCode;
  const exited = new Promise<number | null>((resolve) => child.once('exit', resolve));
  if (signal !== undefined) child.kill(signal);
  return exited;
}

/** Simulates a power loss by killing the process group that the process leads. */
export function cutPower({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch {
    // The processes have already exited.
  }
}

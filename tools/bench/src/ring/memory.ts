/**
 * Returns the proportional set size of a process in kB. This measure divides shared memory among the processes that
 * share it.
 */
import { readFileSync } from 'node:fs';

export function benchmarkMemoryKb(pid: number | undefined): number {
  if (pid === undefined) return 0;
  try {
    const text = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8');
    return Number(/^Pss:\s+(\d+) kB/m.exec(text)?.[1] ?? 0);
  } catch {
    return 0;
  }
}

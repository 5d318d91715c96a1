/** Reads the status of this host's processes. */
import { readFileSync, statSync } from 'node:fs';
import { parseProcessStat, type ProcessStat } from './text/process-stat.ts';

/** Returns undefined if the process does not exist or is hidden from this user. */
export function readProcessStat(pid: number | 'self'): ProcessStat | undefined {
  try {
    return parseProcessStat(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return undefined;
  }
}

export type ProcessIdentity = {
  readonly bootId: string;
  /** The inode of the PID namespace. */
  readonly namespace: string;
  readonly pid: number;
  readonly startTime: string;
};

/** Returns what distinguishes this process from all others, or undefined without /proc. */
export function ownProcessIdentity(): ProcessIdentity | undefined {
  try {
    return {
      bootId: readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim(),
      namespace: String(statSync('/proc/self/ns/pid').ino),
      pid: process.pid,
      startTime: readProcessStat('self')?.startTime ?? '',
    };
  } catch {
    return undefined;
  }
}

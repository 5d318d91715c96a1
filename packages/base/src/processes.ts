/** Reads the status of this host's processes. */
import { readFileSync } from 'node:fs';
import { parseProcessStat, type ProcessStat } from './text/process-stat.ts';

/** Returns undefined if the process does not exist or is hidden from this user. */
export function readProcessStat(pid: number | 'self'): ProcessStat | undefined {
  try {
    return parseProcessStat(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return undefined;
  }
}

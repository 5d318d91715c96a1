/** Explains that a member cannot write to its state directory. */
import type { DiskTroubleRecord } from '@holdfast/ipc';
import { type Answer, wayOut, type WayOut } from './explanation.ts';

export function explainDiskTrouble(disk: DiskTroubleRecord): Answer {
  const { node, trouble, folder, sinceMs } = disk;
  const place = folder === '' ? 'its state directory' : folder;
  return {
    state: `${node} cannot write to its disk, so the configuration cannot be changed`,
    reason: isDiskFull(trouble) ? `the file system of ${place} is full` : `${place}: ${trouble}`,
    notes: ['resources keep running'],
    ways: [diskWayOut(disk)],
    sinceMs,
  };
}

function isDiskFull(trouble: string): boolean {
  return /\b(ENOSPC|EDQUOT)\b/.test(trouble);
}

/** Suggests a diagnostic command, because only the operator can decide what to delete or repair. */
export function diskWayOut({ node, trouble, mountPoint }: DiskTroubleRecord): WayOut {
  if (!isDiskFull(trouble)) {
    const purpose = `repair the file system; to see the errors`;
    return wayOut({ purpose, node, command: 'dmesg | tail' });
  }
  const purpose = `free up some space; to see what is using it`;
  const path = /^[\w./-]+$/.test(mountPoint) ? mountPoint : '/var';
  return wayOut({ purpose, node, command: `du -xah ${path} | sort -h | tail -5` });
}

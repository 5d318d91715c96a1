/** Reads this host's records of running and unfinished changes (`docs/internals/decisions/0040-one-runner.md`). */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readProcessStat } from '@holdfast/base/processes';
import {
  CHANGE_RECORDS_PATH,
  type ChangeOwner,
  type ChangeRecords,
  NO_CHANGE_RECORDS,
  parseChangeRecords,
} from '@holdfast/crm-status';

/** A damaged file counts as absent. The next command that changes the hosts reports it. */
export async function readLocalChanges(root: string): Promise<ChangeRecords> {
  const text = await readFile(join(root, CHANGE_RECORDS_PATH), 'utf8').catch(() => '');
  return parseChangeRecords(text) ?? NO_CHANGE_RECORDS;
}

export async function isLocalOwnerRunning({
  pid,
  startTicks,
  bootId,
}: ChangeOwner): Promise<boolean> {
  const stat = readProcessStat(pid);
  if (stat === undefined || stat.hasExited || stat.startTime !== startTicks) return false;
  const current = await readFile('/proc/sys/kernel/random/boot_id', 'utf8').catch(() => '');
  return bootId === current.trim();
}

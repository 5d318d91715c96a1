/** Reads this host's records of running and unfinished changes (`docs/internals/decisions/0040-one-runner.md`). */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readProcessStat } from '@holdfast/base/processes';
import {
  CHANGE_RECORDS_PATH,
  type ChangeOwner,
  type ChangeRecord,
  LEGACY_RECIPE_PATHS,
  NO_CHANGE_RECORDS,
  parseChangeRecords,
  parseLegacyChangeRecord,
  SETUP_DIRECTORY,
} from '@holdfast/crm-status';

export type LocalChanges = { readonly serial: number; readonly records: readonly ChangeRecord[] };

const PROJECTS = `${SETUP_DIRECTORY}/compose`;

/** A damaged file counts as absent. The next command that changes the hosts reports it. */
export async function readLocalChanges(root: string): Promise<LocalChanges> {
  const read = (path: string): Promise<string> =>
    readFile(join(root, path), 'utf8').catch(() => '');
  const names = await readdir(join(root, SETUP_DIRECTORY)).catch(() => []);
  if (names.length === 0) return NO_CHANGE_RECORDS;
  const { serial, records } =
    parseChangeRecords(await read(CHANGE_RECORDS_PATH)) ?? NO_CHANGE_RECORDS;
  const projects = await readdir(join(root, PROJECTS)).catch(() => []);
  const legacy: ChangeRecord[] = [];
  for (const path of [
    ...LEGACY_RECIPE_PATHS,
    ...projects.map((name) => `${PROJECTS}/${name}/pending`),
  ]) {
    const record = parseLegacyChangeRecord(path, await read(path));
    if (record !== undefined) legacy.push(record);
  }
  return { serial, records: [...records, ...legacy] };
}

export async function isLocalOwnerRunning({
  pid,
  startTicks,
  bootId,
}: ChangeOwner): Promise<boolean> {
  const stat = readProcessStat(pid);
  if (stat === undefined || stat.hasExited || stat.startTime !== startTicks) return false;
  const current = await readFile('/proc/sys/kernel/random/boot_id', 'utf8').catch(() => '');
  return bootId === undefined || bootId === current.trim();
}

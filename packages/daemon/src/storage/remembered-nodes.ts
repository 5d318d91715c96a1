/** Passes the list of stopped nodes from a daemon that leaves cleanly to the next one, across a reboot. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { flushDirectory, replaceFile } from '@holdfast/base/replace-file';
import type { StoppedNodes } from '@holdfast/controller';
import { boundRecordText, readBoundRecord, storedIncarnation } from './bound-record.ts';

const FILE = 'stopped-nodes.json';

export async function storeRememberedNodes(directory: string, record: StoppedNodes): Promise<void> {
  const incarnations = [await storedIncarnation(directory)];
  await replaceFile(join(directory, FILE), boundRecordText({ record, incarnations }), {
    mode: 0o600,
  });
}

/** Reads and deletes the list, which becomes outdated as soon as this daemon meets one of its nodes. */
export async function takeRememberedNodes(directory: string): Promise<StoppedNodes | undefined> {
  const path = join(directory, FILE);
  const record = await readBoundRecord<StoppedNodes>(path, await storedIncarnation(directory));
  if (record === undefined) return undefined;
  await rm(path, { force: true });
  await flushDirectory(directory);
  return record === 'void' ? undefined : record;
}

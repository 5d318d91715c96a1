/** Reads the CIB from the files of this host, without a daemon. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fail, type Result } from '@holdfast/base';
import {
  type CibFile,
  decodeCibFile,
  describeCibFileFault,
  isNewerCibFile,
  PREPARED_CIB_FILES,
} from '@holdfast/cib';

export const STATE_DIRECTORY = 'var/lib/holdfast';
const HOLDFAST_CIB = `${STATE_DIRECTORY}/cib.xml`;

/** Returns the CIB that the daemon would load at startup. */
export async function readHoldfastCib(root: string): Promise<Result<CibFile, string>> {
  let newest = await readCibAt(join(root, HOLDFAST_CIB));
  for (const name of PREPARED_CIB_FILES) {
    const prepared = await readCibAt(join(root, STATE_DIRECTORY, name));
    if (newest.ok && prepared.ok && isNewerCibFile(prepared.value, newest.value)) newest = prepared;
  }
  return newest;
}

export async function readCibAt(path: string): Promise<Result<CibFile, string>> {
  const text = await readFile(path, 'utf8').catch(() => undefined);
  if (text === undefined) return fail(`${path} cannot be read`);
  const read = decodeCibFile(text);
  return read.ok ? read : fail(`${path}: ${describeCibFileFault(read.fault)}`);
}

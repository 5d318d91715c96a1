/**
 * The format of a record that is valid only for the next daemon. The file names its own inode, which a copy from a
 * backup does not have, and the daemon's incarnation, which even a release that ignores the file advances.
 */
import type { BigIntStats } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { hasErrorCode, sha256 } from '@holdfast/base';
import { incarnationPath } from './load-state.ts';

type Content<Value> = {
  readonly record: Value;
  /** A daemon that is starting also lists its predecessor, because it may fail before its own incarnation begins. */
  readonly incarnations: readonly number[];
};

export async function storedIncarnation(directory: string): Promise<number> {
  return Number(await readFile(incarnationPath(directory), 'utf8').catch(() => '0'));
}

/** Returns the content in the form that `replaceFile` accepts. */
export function boundRecordText(content: Content<unknown>): (file: BigIntStats) => string {
  return (file) => `${JSON.stringify({ ...content, check: checkOf(content, file) })}\n`;
}

/** Returns undefined if there is no file, and `void` if it is damaged, outdated or a copy. */
export async function readBoundRecord<Value>(
  path: string,
  lastIncarnation: number,
): Promise<Value | 'void' | undefined> {
  try {
    const content = JSON.parse(await readFile(path, 'utf8')) as Content<Value> & { check: string };
    const isOfLastDaemon = content.incarnations.includes(lastIncarnation);
    const isOriginal = content.check === checkOf(content, await stat(path, { bigint: true }));
    return isOfLastDaemon && isOriginal ? content.record : 'void';
  } catch (cause) {
    return hasErrorCode(cause, 'ENOENT') ? undefined : 'void';
  }
}

function checkOf({ record, incarnations }: Content<unknown>, file: BigIntStats): string {
  return sha256(JSON.stringify([record, incarnations, `${file.ino} ${file.birthtimeNs}`]));
}

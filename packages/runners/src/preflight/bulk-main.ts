/** The process that `bulk.ts` starts. It reads a request from its input, and prints one entry for each file. */
import { closeSync, constants, lstatSync, openSync, readSync } from 'node:fs';
import { json } from 'node:stream/consumers';
import { type BulkEntry, type BulkRequest, isSettled, statsVersion } from './file-versions.ts';

const FILE_BYTES_MAX = 64 * 1024;
const TOTAL_BYTES_MAX = 8 * 2 ** 20;

const buffer = Buffer.allocUnsafe(FILE_BYTES_MAX);
let totalBytes = 0;

function readContent(path: string, size: number): string | null {
  if (size > FILE_BYTES_MAX || totalBytes + size > TOTAL_BYTES_MAX) return null;
  totalBytes += size;
  const descriptor = openSync(path, constants.O_NONBLOCK | constants.O_NOFOLLOW);
  try {
    return readSync(descriptor, buffer) === size ? buffer.toString('base64', 0, size) : null;
  } finally {
    closeSync(descriptor);
  }
}

function examine([path, knownVersion]: BulkRequest[number]): BulkEntry {
  try {
    const stats = lstatSync(path);
    if (!stats.isFile()) return null;
    const { dev, ino, mode, uid, gid, size, mtimeMs, ctimeMs, birthtimeMs } = stats;
    const isWanted = statsVersion(stats) !== knownVersion && isSettled(stats);
    const content = isWanted ? readContent(path, size) : null;
    return [content, dev, ino, mode, uid, gid, size, mtimeMs, ctimeMs, birthtimeMs];
  } catch {
    // The daemon then examines the file itself, and reports the error.
    return null;
  }
}

const request = (await json(process.stdin)) as BulkRequest;
process.stdout.write(JSON.stringify(request.map(examine)));

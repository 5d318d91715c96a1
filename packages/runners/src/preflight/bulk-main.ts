/**
 * The process that `bulk.ts` starts. It prints one line for each file: its version, its digest and the settings that it
 * names, separated by spaces. The line is empty for anything but a small regular file.
 */
import { hash } from 'node:crypto';
import { closeSync, constants, lstatSync, openSync, readFileSync, readSync } from 'node:fs';
import { COMPARED_TEXT_BYTES_MAX } from '@holdfast/base';
import type { BulkRequest } from './bulk.ts';
import { isSettled, statsVersion } from './file-versions.ts';
import { binaryDigest, referencesIn, textDigest } from './summaries.ts';

/** All results are lost if this process misses the check's deadline, so the daemon reads the files beyond this limit. */
const TOTAL_BYTES_MAX = 64 * 2 ** 20;

const { paths, earlier, findsReferences } = JSON.parse(readFileSync(0, 'utf8')) as BulkRequest;
const known = new Map(earlier.split('\n').map((line) => [line.slice(0, line.indexOf(' ')), line]));
const buffer = Buffer.allocUnsafe(COMPARED_TEXT_BYTES_MAX);
let totalBytes = 0;

function readContent(path: string, size: number): Buffer | undefined {
  if (size > buffer.length || totalBytes + size > TOTAL_BYTES_MAX) return undefined;
  totalBytes += size;
  const descriptor = openSync(path, constants.O_NONBLOCK | constants.O_NOFOLLOW);
  try {
    return readSync(descriptor, buffer) === size ? buffer.subarray(0, size) : undefined;
  } finally {
    closeSync(descriptor);
  }
}

function summarize(path: string): string {
  try {
    const stats = lstatSync(path);
    if (!stats.isFile()) return '';
    const current = statsVersion(stats);
    const line = known.get(current);
    if (line !== undefined) return line;
    const version = isSettled(stats) ? current : '?';
    const bytes = readContent(path, stats.size);
    if (bytes === undefined) return '';
    const digest = textDigest(bytes) ?? binaryDigest(stats.size, hash('sha256', bytes));
    return [version, digest, ...(findsReferences ? referencesIn(bytes) : [])].join(' ');
  } catch {
    // The daemon then examines the file itself, and reports the error.
    return '';
  }
}

process.stdout.write(paths.map(summarize).join('\n'));

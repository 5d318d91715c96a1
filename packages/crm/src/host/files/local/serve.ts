/** Carries out a request for files on this host. */
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { errorMessage, fail, FILE_BACKUPS, ok, type Result, wallClockNow } from '@holdfast/base';
import { replaceFileSync } from '@holdfast/base/replace-file';
import { STATE_DIRECTORY } from '../../stored-cib.ts';
import { baselineText, parseBaseline, withCopies } from '../baseline.ts';
import {
  checksumOfBytes,
  type FileRequest,
  type InstallRequest,
  SAME_BASELINE,
  uploadPath,
} from '../requests.ts';
import { installFiles } from './install.ts';
import { withDirectoryLock } from './programs.ts';
import { listTrees, packFiles, readBeginnings } from './reading.ts';
import { rollBack } from './switching.ts';

const ABANDONED_MS = 3_600_000;

export async function performFileRequest(
  root: string,
  request: FileRequest,
  content: Buffer = Buffer.alloc(0),
): Promise<Result<Buffer, string>> {
  try {
    const output = await perform(root, request, content);
    return ok(typeof output === 'string' ? Buffer.from(output) : output);
  } catch (cause) {
    return fail(errorMessage(cause));
  }
}

async function perform(
  root: string,
  request: FileRequest,
  content: Buffer,
): Promise<Buffer | string> {
  switch (request.operation) {
    case 'list':
      return betweenCopies(join(root, FILE_BACKUPS), () =>
        listTrees(request.paths, request.mounts),
      );
    case 'read':
      return readBeginnings(request.paths);
    case 'pack':
      return buffer(packFiles(request.paths));
    case 'upload':
      appendPiece(uploadPath(request.backup), content);
      return '';
    case 'install': {
      const results = installFiles(request, content);
      if (request.peer !== undefined) recordCopy(baselinePath(root, request.peer), request.changes);
      return [...results, ''].join('\n');
    }
    case 'copied':
      recordCopy(baselinePath(root, request.peer), request.changes);
      return '';
    case 'recall':
      return recallBaseline(baselinePath(root, request.peer), request.knownDigest);
    case 'remember':
      replaceBaseline(baselinePath(root, request.peer), request.replacedDigest, content);
      return '';
    default:
      throw new Error('this release does not know the request; upgrade the node');
  }
}

/** Waits for a running copy, and rolls back an interrupted one. Returns the directory of the files that it has restored. */
export function rollBackCopy(root: string): Result<string | undefined, string> {
  const backups = join(root, FILE_BACKUPS);
  try {
    return ok(
      existsSync(backups) ? withDirectoryLock(backups, () => rollBack(backups)) : undefined,
    );
  } catch (cause) {
    return fail(errorMessage(cause));
  }
}

/** A list must not show files that are then taken back. It waits for a running copy, and rolls back a killed one. */
function betweenCopies(backups: string, list: () => string): string {
  if (process.geteuid?.() !== 0 || !existsSync(backups)) return list();
  return withDirectoryLock(backups, () => {
    rollBack(backups);
    return list();
  });
}

/** Also removes the archives of abandoned copies. */
function appendPiece(archive: string, piece: Buffer): void {
  const backups = dirname(archive);
  mkdirSync(backups, { recursive: true, mode: 0o700 });
  for (const path of readdirSync(backups).map((name) => join(backups, name)))
    if (
      basename(path).startsWith('.upload-') &&
      wallClockNow() - statSync(path).mtimeMs > ABANDONED_MS
    )
      rmSync(path);
  appendFileSync(archive, piece, { mode: 0o600 });
}

function baselinePath(root: string, peer: string): string {
  return join(root, STATE_DIRECTORY, 'baselines', `${encodeURIComponent(peer)}.json`);
}

function readBaseline(path: string): Buffer {
  return existsSync(path) ? readFileSync(path) : Buffer.alloc(0);
}

function recallBaseline(path: string, knownDigest: string | undefined): Buffer | string {
  const stored = readBaseline(path);
  return knownDigest === checksumOfBytes(stored) ? SAME_BASELINE : stored;
}

/** Does nothing if another writer has replaced the file in the meantime. */
function replaceBaseline(path: string, replacedDigest: string, content: Buffer): void {
  editBaseline(path, (stored) =>
    checksumOfBytes(stored) === replacedDigest ? content : undefined,
  );
}

function recordCopy(path: string, changes: InstallRequest['changes']): void {
  try {
    editBaseline(path, (stored) =>
      baselineText(withCopies(parseBaseline(String(stored)), changes)),
    );
  } catch {
    // The copy has succeeded. The next comparison records it, or reports that it cannot.
  }
}

function editBaseline(path: string, edit: (stored: Buffer) => Buffer | string | undefined): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  withDirectoryLock(dirname(path), () => {
    const content = edit(readBaseline(path));
    if (content !== undefined) replaceFileSync(path, content, { mode: 0o600 });
  });
}

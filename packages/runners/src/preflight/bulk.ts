/**
 * Examines many regular files in a child process.
 *
 * The daemon must not block on a disk, so each of its calls passes through the thread pool, which costs several times
 * as much as the call. A child can use synchronous calls. Its results only save work: the daemon examines any file
 * without one itself.
 */
import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { installedProgram } from '@holdfast/base/installation';
import { spawnUnprotected } from '../process/protection.ts';
import { isKernelPath, knownSettingVersion } from './contents.ts';
import type { BulkEntry, BulkRequest } from './file-versions.ts';
import type { Inspection } from './inspection.ts';
import type { FoundPath } from './paths.ts';

/** Fewer files do not pay for the start of a process. */
export const BULK_FILES_LEAST = 500;

const isFile = (): boolean => true;
const never = (): boolean => false;

/** Makes the states of the files known, with the contents of small ones that have changed. */
export async function preloadFiles(
  { paths, host }: Inspection,
  candidates: readonly { readonly real: string; readonly parent: FoundPath }[],
): Promise<void> {
  const files = candidates.filter(({ real }) => paths.mayPreload(real) && !isKernelPath(real));
  if (files.length < BULK_FILES_LEAST) return;
  const request = files.map(({ real }) => [real, knownSettingVersion(real)] as const);
  paths.latest = files[0]?.real ?? '';
  const entries = await runProcess(request, host.signal).catch(() => []);
  for (const [index, { real: path, parent }] of files.entries()) {
    const entry = entries[index];
    if (entry) paths.preload({ kind: 'found', path, parent, ...fileOf(entry) });
  }
}

function fileOf(entry: NonNullable<BulkEntry>): Pick<FoundPath, 'stats' | 'content'> {
  const [content, dev, ino, mode, uid, gid, size, mtimeMs, ctimeMs, birthtimeMs] = entry;
  return {
    stats: {
      dev,
      ino,
      mode,
      uid,
      gid,
      size,
      mtimeMs,
      ctimeMs,
      birthtimeMs,
      isFile,
      isDirectory: never,
      isCharacterDevice: never,
    },
    content: content === null ? undefined : Buffer.from(content, 'base64'),
  };
}

/** Waits for the exit even after an abort, so that no further check starts while the process is blocked on a disk. */
async function runProcess(
  request: BulkRequest,
  signal: AbortSignal,
): Promise<readonly BulkEntry[]> {
  const program = fileURLToPath(installedProgram('preflight-files'));
  const child = spawnUnprotected(() =>
    spawn(process.execPath, [program], {
      cwd: '/',
      stdio: ['pipe', 'pipe', 'ignore'],
      signal,
      killSignal: 'SIGKILL',
    }),
  );
  child.on('error', () => undefined);
  child.stdin.on('error', () => undefined).end(JSON.stringify(request));
  return JSON.parse(await text(child.stdout)) as readonly BulkEntry[];
}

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
import { installedProgram, SHORT_RUN_OPTION } from '@holdfast/base/installation';
import { spawnUnprotected } from '../process/protection.ts';
import { isKernelPath, RecentValues } from './contents.ts';
import type { Inspection } from './inspection.ts';

/** `earlier` is an earlier output. A file that still has one of the versions in it is not read. */
export type BulkRequest = {
  readonly paths: readonly string[];
  readonly earlier: string;
  readonly findsReferences: boolean;
};

export type FileSummary = { readonly digest: string; readonly references: readonly string[] };

/** Fewer files do not pay for the start of a process. */
export const BULK_FILES_LEAST = 500;

/** One text for many files costs the garbage collector much less than an object for each. */
const outputs = new RecentValues<string>();

/** Returns the summaries in the order of the files. `group` identifies these files from one check to the next. */
export async function summarizeFiles(
  { paths, host, request }: Inspection,
  files: readonly { readonly real: string; readonly isPlain: boolean }[],
  { group, findsReferences }: { readonly group: string; readonly findsReferences: boolean },
): Promise<readonly (FileSummary | undefined)[]> {
  const wanted = files.map(({ real, isPlain }) =>
    isPlain && !paths.isGuarded(real) && !isKernelPath(real) ? real : '',
  );
  const plain = wanted.filter((path) => path !== '');
  if (plain.length < BULK_FILES_LEAST) return [];
  paths.latest = plain[0] ?? '';
  const key = [request.op.resource, findsReferences, group].join('\0');
  const earlier = outputs.get(key) ?? '';
  const output = await runProcess({ paths: plain, earlier, findsReferences }, host.signal).catch(
    () => undefined,
  );
  host.signal.throwIfAborted();
  if (output === undefined) return [];
  outputs.set(key, output);
  const lines = output.split('\n').values();
  return wanted.map((path) => (path === '' ? undefined : summaryOf(lines.next().value ?? '')));
}

function summaryOf(line: string): FileSummary | undefined {
  const fields = line.split(' ');
  return fields[1] === undefined ? undefined : { digest: fields[1], references: fields.slice(2) };
}

/** Waits for the exit even after an abort, so that no further check starts while the process is blocked on a disk. */
async function runProcess(request: BulkRequest, signal: AbortSignal): Promise<string | undefined> {
  const program = fileURLToPath(installedProgram('preflight-files'));
  const child = spawnUnprotected(() =>
    spawn(process.execPath, [SHORT_RUN_OPTION, program], {
      cwd: '/',
      stdio: ['pipe', 'pipe', 'ignore'],
      signal,
      killSignal: 'SIGKILL',
    }),
  );
  const closed = new Promise((resolve) => child.on('error', () => undefined).on('close', resolve));
  child.stdin.on('error', () => undefined).end(JSON.stringify(request));
  const output = await text(child.stdout);
  return (await closed) === 0 ? output : undefined;
}

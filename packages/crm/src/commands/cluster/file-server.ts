/**
 * Implements `cluster files`, which root runs on another node. Through the daemons, it serves only the listed files.
 * Each comparison starts a process, so this module loads only what most requests need.
 */
import { dirname, resolve } from 'node:path';
import { fail, FILE_BACKUPS, ok, type Result } from '@holdfast/base';
import type { ServiceFile } from '@holdfast/ipc';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { compress } from '../../host/files/compression.ts';
import { performFileRequest, rollBackCopy } from '../../host/files/local/serve.ts';
import { readRequests, type ReceivedRequest } from '../../host/files/request-stream.ts';
import {
  ANY_PATH_VARIABLE,
  type FileRequest,
  type RequestHeader,
  topOf,
} from '../../host/files/requests.ts';

/** The files of the resources, as the daemons have last listed them to this process. */
type Listed = { files: readonly ServiceFile[] };

/** The daemon runs this, and must not log in anywhere. */
export async function recordEqualFiles(shell: CrmShell): Promise<ShellExitCode> {
  const { recordBaselines } = await import('../../host/files/record.ts');
  const recorded = await recordBaselines(shell, { avoidsSsh: true });
  return recorded.ok ? SHELL_EXIT_OK : reportShellError(shell, recorded.fault);
}

/** The daemon runs this before it starts a resource, and logs the output. */
export function rollBackFiles(shell: CrmShell): ShellExitCode {
  const restored = rollBackCopy(shell.options.root);
  if (!restored.ok) return reportShellError(shell, restored.fault);
  if (restored.value !== undefined)
    shell.io.out(
      `a copy of files was interrupted, so the old ones were restored from ${restored.value}; run crm resource sync-files again\n`,
    );
  return SHELL_EXIT_OK;
}

/** An error ends the conversation. */
export async function serveFileRequests(shell: CrmShell): Promise<ShellExitCode> {
  const listed: Listed = { files: [] };
  for await (const request of readRequests(process.stdin)) {
    if (!request.ok) return reportShellError(shell, request.fault);
    const output = await serve(shell, request.value, listed);
    if (!output.ok) return reportShellError(shell, output.fault);
    const { acceptsBrotli = false, staysOpen = false } = request.value.header;
    shell.io.outBytes(acceptsBrotli ? compress(output.value) : output.value);
    if (!staysOpen) break;
  }
  return SHELL_EXIT_OK;
}

async function serve(
  shell: CrmShell,
  { header: request, content }: ReceivedRequest,
  listed: Listed,
): Promise<Result<Buffer, string>> {
  if (request.operation === 'backup')
    return (await import('./backup/node-files.ts')).collectOwnNodeFiles(shell);
  if ('backup' in request && dirname(resolve(request.backup)) !== FILE_BACKUPS)
    return fail(`backups must be in ${FILE_BACKUPS}`);
  const servesAny = process.env[ANY_PATH_VARIABLE] !== undefined;
  const permitted = servesAny ? ok(undefined) : await checkListed(shell, request, listed);
  if (!permitted.ok) return permitted;
  // A lost connection must not interrupt a switch.
  if (request.operation === 'install')
    for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM']) process.on(signal, () => undefined);
  return performFileRequest(shell.options.root, request, content);
}

/** The daemons are asked only if their last list lacks a path. */
async function checkListed(
  shell: CrmShell,
  request: FileRequest & RequestHeader,
  listed: Listed,
): Promise<Result<undefined, string>> {
  if (findUnlisted(request, listed) === undefined) return ok(undefined);
  const { resources } = request;
  const list = await callDaemonFromShell(shell, 'resource.files', resources ? { resources } : {});
  if (!list.ok) return fail(list.fault.message);
  listed.files = list.value.files;
  const unlisted = findUnlisted(request, listed);
  return unlisted === undefined
    ? ok(undefined)
    : fail(`${unlisted} is not among the files of a resource`);
}

function findUnlisted(request: FileRequest, { files }: Listed): string | undefined {
  const isInstall = request.operation === 'install';
  if (!isInstall && !('paths' in request)) return undefined;
  const paths = isInstall ? request.changes.map(({ path }) => path) : request.paths;
  const usable = files.filter((each) => !isInstall || !['local', 'program'].includes(each.kind));
  const tops = new Set(usable.map(({ path }) => path));
  return paths.find((path) => /\/\.\.(\/|$)|\0/.test(path) || topOf(tops, path) === undefined);
}

/**
 * Implements `cluster files`, which root runs on another node. Through the daemons, it serves only the listed files.
 * Each request starts a process, so this module loads only what most requests need.
 */
import { dirname, resolve } from 'node:path';
import { fail, FILE_BACKUPS, parseJsonText, type Result } from '@holdfast/base';
import { NODE_COMMAND_BYTES_MAX } from '@holdfast/ipc';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { compress, expand } from '../../host/files/compression.ts';
import { performFileRequest, rollBackCopy } from '../../host/files/local/serve.ts';
import { ANY_PATH_VARIABLE, type FileRequest, topOf } from '../../host/files/requests.ts';

type Header = (FileRequest | { readonly operation: 'backup' }) & {
  readonly resources?: readonly string[];
  readonly archiveBytes: number;
  readonly acceptsGzip?: boolean;
};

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

export async function serveFileRequest(shell: CrmShell): Promise<ShellExitCode> {
  const { buffer, byteOffset, length } = await shell.io.readBytes(
    '-',
    NODE_COMMAND_BYTES_MAX.total,
  );
  const expanded = expand(Buffer.from(buffer, byteOffset, length));
  if (!expanded.ok) return reportShellError(shell, expanded.fault);
  const input = expanded.value;
  const end = input.indexOf('\n');
  const parsed = parseJsonText(input.toString('utf8', 0, end));
  const header = parsed.ok ? (parsed.value as Header | null) : null;
  const archive = input.subarray(end + 1);
  if (header?.archiveBytes !== archive.length)
    return reportShellError(shell, 'the request is incomplete');
  const output = await serve(shell, header, archive);
  if (!output.ok) return reportShellError(shell, output.fault);
  shell.io.outBytes(header.acceptsGzip === true ? compress(output.value) : output.value);
  return SHELL_EXIT_OK;
}

async function serve(
  shell: CrmShell,
  request: Header,
  archive: Buffer,
): Promise<Result<Buffer, string>> {
  if (request.operation === 'backup')
    return (await import('./backup/node-files.ts')).collectOwnNodeFiles(shell);
  if ('backup' in request && dirname(resolve(request.backup)) !== FILE_BACKUPS)
    return fail(`backups must be in ${FILE_BACKUPS}`);
  const servesAny = process.env[ANY_PATH_VARIABLE] !== undefined;
  const error = servesAny ? undefined : await findUnlistedError(shell, request);
  if (error !== undefined) return fail(error);
  // A lost connection must not interrupt a switch.
  if (request.operation === 'install')
    for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM']) process.on(signal, () => undefined);
  return performFileRequest(shell.options.root, request, archive);
}

async function findUnlistedError(
  shell: CrmShell,
  request: Header & FileRequest,
): Promise<string | undefined> {
  const isInstall = request.operation === 'install';
  if (!isInstall && !('paths' in request)) return undefined;
  const { resources } = request;
  const list = await callDaemonFromShell(shell, 'resource.files', resources ? { resources } : {});
  if (!list.ok) return list.fault.message;
  const paths = isInstall ? request.changes.map(({ path }) => path) : request.paths;
  const listed = list.value.files.filter(
    (each) => !isInstall || !['local', 'program'].includes(each.kind),
  );
  const tops = new Set(listed.map(({ path }) => path));
  const unlisted = paths.find(
    (path) => /\/\.\.(\/|$)|\0/.test(path) || topOf(tops, path) === undefined,
  );
  return unlisted === undefined ? undefined : `${unlisted} is not among the files of a resource`;
}

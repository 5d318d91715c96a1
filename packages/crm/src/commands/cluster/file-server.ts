/** Implements `cluster files`, which root runs on another node. Through the daemons, it serves only the listed files. */
import { dirname, resolve } from 'node:path';
import { fail, FILE_BACKUPS, parseJsonText, type Result } from '@holdfast/base';
import { NODE_COMMAND_BYTES_MAX } from '@holdfast/ipc';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { performFileRequest, rollBackCopy } from '../../host/files/local/serve.ts';
import { ANY_PATH_VARIABLE } from '../../host/files/operations.ts';
import { type FileRequest, topOf } from '../../host/files/requests.ts';
import { recordBaselines } from '../../host/files/record.ts';
import { readServiceFiles } from '../../host/files/scope.ts';
import { collectOwnNodeFiles } from './backup/node-files.ts';

type Header = (FileRequest | { readonly operation: 'backup' }) & {
  readonly resources?: readonly string[];
  readonly archiveBytes: number;
};

/** The daemon runs this, and must not log in anywhere. */
export async function recordEqualFiles(shell: CrmShell): Promise<ShellExitCode> {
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
  const input = Buffer.from(await shell.io.readBytes('-', NODE_COMMAND_BYTES_MAX.total));
  const end = input.indexOf('\n');
  const parsed = parseJsonText(input.toString('utf8', 0, end));
  const header = parsed.ok ? (parsed.value as Header | null) : null;
  const archive = input.subarray(end + 1);
  const output =
    header?.archiveBytes === archive.length
      ? await serve(shell, header, archive)
      : fail('the request is incomplete');
  if (!output.ok) return reportShellError(shell, output.fault);
  shell.io.outBytes(output.value);
  return SHELL_EXIT_OK;
}

async function serve(
  shell: CrmShell,
  request: Header,
  archive: Buffer,
): Promise<Result<Buffer, string>> {
  if (request.operation === 'backup') return collectOwnNodeFiles(shell);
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
  const list = await readServiceFiles(shell, request.resources);
  if (!list.ok) return list.fault;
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

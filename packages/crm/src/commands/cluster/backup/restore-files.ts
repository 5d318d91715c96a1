/** Compares a node's saved files with those on this host, and installs them. */
import { existsSync, lstatSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { chmod, chown, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import type { FileRights } from '@holdfast/base/replace-file';
import type { CrmShell } from '../../../core/shell.ts';
import { writeHostFile } from '../../../host/replace-file.ts';
import { runHostProgramWithInput } from '../../../host/run-program.ts';
import { setFileAside } from '../setup/rollback.ts';
import { listTarMembers } from './limits.ts';

export type SavedEntry = {
  /** The path relative to the root directory. */
  readonly path: string;
  /** The content of a file, or undefined for a directory. */
  readonly content: Buffer | undefined;
  readonly rights: Required<FileRights>;
};

/** Returns the files and directories in a tar file, with each directory before its contents. */
export function readSavedEntries(tar: Buffer): Promise<Result<readonly SavedEntry[], string>> {
  return withUnpackedFiles(tar, (top) => Promise.resolve(ok(listEntries(top, ''))));
}

export async function withUnpackedFiles<Value>(
  tar: Buffer,
  read: (top: string) => Promise<Result<Value, string>>,
): Promise<Result<Value, string>> {
  const listed = await listTarMembers(tar);
  if (!listed.ok) return fail(`could not unpack the node's files: ${listed.fault}`);
  const directory = await mkdtemp(join(tmpdir(), 'holdfast-restore-'));
  try {
    // Parent directories that the archive does not list get the usual mode, whatever the user's umask is.
    const script = 'umask 022; mkdir "$1/files" && exec tar -xpf - -C "$1/files"';
    const { code, stderr } = await runHostProgramWithInput(
      'sh',
      ['-c', script, 'sh', directory],
      tar,
    );
    if (code !== 0) return fail(`could not unpack the node's files: ${stderr.trim()}`);
    return await read(join(directory, 'files'));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Lists regular files and directories. A backup contains nothing else that is worth restoring. */
function listEntries(top: string, directory: string): readonly SavedEntry[] {
  return readdirSync(join(top, directory))
    .sort()
    .flatMap((name) => {
      const path = join(directory, name);
      const stats = lstatSync(join(top, path));
      const rights = { mode: stats.mode & 0o7777, owner: { uid: stats.uid, gid: stats.gid } };
      if (stats.isDirectory())
        return [{ path, content: undefined, rights }, ...listEntries(top, path)];
      return stats.isFile() ? [{ path, content: readFileSync(join(top, path)), rights }] : [];
    });
}

export type EntryState = 'new' | 'unchanged' | 'replaced';

export function compareWithHost(root: string, { path, content }: SavedEntry): EntryState {
  const stats = statSync(join(root, path), { throwIfNoEntry: false });
  if (stats === undefined) return 'new';
  const isSame =
    content === undefined
      ? stats.isDirectory()
      : stats.isFile() && readFileSync(join(root, path)).equals(content);
  return isSame ? 'unchanged' : 'replaced';
}

/** Installs an entry. Returns the path at which a different existing file was kept, if there was one. */
export async function installEntry(
  shell: CrmShell,
  entry: SavedEntry,
): Promise<string | undefined> {
  const { root } = shell.options;
  const { content, rights } = entry;
  const state = compareWithHost(root, entry);
  if (state === 'unchanged') return undefined;
  const kept = state === 'replaced' ? join(root, await setFileAside(shell, entry.path)) : undefined;
  const path = join(root, entry.path);
  if (content !== undefined) await writeHostFile(path, content, rights);
  else if (!existsSync(path)) {
    await mkdir(path, { mode: 0o700 });
    await chown(path, rights.owner.uid, rights.owner.gid);
    await chmod(path, rights.mode);
  }
  return kept;
}

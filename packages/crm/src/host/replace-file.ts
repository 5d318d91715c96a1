/** Replaces a file atomically by writing a temporary file next to it, flushing it and renaming it. */
import { mkdir, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';

export type HostFileRights = {
  readonly mode: number;
  /** Defaults to the user who writes the file. */
  readonly owner?: { readonly uid: number; readonly gid: number };
};

export async function writeHostFile(
  path: string,
  content: string | Uint8Array,
  { mode, owner }: HostFileRights,
): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  const fresh = `${path}.new`;
  const file = await open(fresh, 'w', mode);
  try {
    await file.chmod(mode);
    if (owner !== undefined) await file.chown(owner.uid, owner.gid);
    await file.writeFile(content);
    await file.sync();
  } catch (cause) {
    await rm(fresh, { force: true });
    // Add the path, because a disk-full error does not name the file.
    throw cause instanceof Error ? Object.assign(cause, { path }) : cause;
  } finally {
    await file.close();
  }
  await rename(fresh, path);
}

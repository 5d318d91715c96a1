/** Writes a file on this host durably, and creates its directory if necessary. */
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { type FileRights, replaceFile } from '@holdfast/base/replace-file';

export async function writeHostFile(
  path: string,
  content: string | Uint8Array,
  rights: FileRights,
): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await replaceFile(path, content, rights);
}

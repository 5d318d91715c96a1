/** Reads corosync.conf and SBD's file as the daemon does: a comment may have any encoding. */
import { decodeText } from '@holdfast/base/encoding';
import type { CrmShell } from './shell.ts';

export async function readSettingsFile(
  shell: CrmShell,
  path: string,
  bytesMax?: number,
): Promise<string> {
  return decodeText(await shell.io.readBytes(path, bytesMax));
}

/** Records what the migration from Pacemaker changed on this host, so that it can be rolled back. */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeHostFile } from '../../../host/replace-file.ts';

/** Stored in the daemon's state directory. */
const RECORD = 'var/lib/holdfast/from-pacemaker.json';

export type PacemakerMoveRecord = {
  readonly at: string;
  /** Files created for Holdfast, relative to the root, with the SHA-256 digest of their content. */
  readonly files: readonly { readonly path: string; readonly sha256: string }[];
  /** The systemd units that were enabled before the migration. */
  readonly units: readonly string[];
  /**
   * False while the migration is in progress. If the command is repeated in that state, the migration restarts from
   * the beginning.
   */
  readonly isDone: boolean;
};

export function hostFileDigest(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex');
}

export async function readPacemakerMoveRecord(
  root: string,
): Promise<PacemakerMoveRecord | undefined> {
  const text = await readFile(join(root, RECORD), 'utf8').catch(() => undefined);
  return text === undefined ? undefined : (JSON.parse(text) as PacemakerMoveRecord);
}

export function writePacemakerMoveRecord(root: string, record: PacemakerMoveRecord): Promise<void> {
  const text = `${JSON.stringify(record, undefined, 2)}\n`;
  return writeHostFile(join(root, RECORD), text, { mode: 0o600 });
}

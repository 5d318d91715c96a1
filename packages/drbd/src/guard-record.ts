/** The record of the settings that the cluster has added to a resource's file. */
import { drbdRecordsDirectory } from './alone-times.ts';

export type DrbdGuardRecord = {
  readonly file: string;
  /** The copy of the file from before the change. */
  readonly original: string;
  /** The statements or their beginnings, as they appear in the file. */
  readonly lines: readonly string[];
  /** Whether the kernel may still lack the added policy. */
  readonly isPending: boolean;
};

type Read = (path: string) => Promise<string | undefined>;

export function drbdGuardRecordPath(resource: string, root: string): string {
  return `${drbdRecordsDirectory(root)}/${resource}.guard`;
}

/** Returns the record with the statements that are still in the file, or undefined if there are none. */
export async function readDrbdGuardRecord(
  read: Read,
  resource: string,
  root: string,
): Promise<DrbdGuardRecord | undefined> {
  try {
    const stored = await read(drbdGuardRecordPath(resource, root));
    if (stored === undefined) return undefined;
    const record = JSON.parse(stored) as DrbdGuardRecord;
    const text = (await read(record.file)) ?? '';
    const lines = record.lines.filter((line) => text.includes(line));
    return lines.length === 0 ? undefined : { ...record, lines };
  } catch {
    return undefined;
  }
}

/** Names the options of the statements. The command of a handler may be the administrator's, and contain a secret. */
export function describeDrbdGuardLines(lines: readonly string[]): string {
  const names = lines.map((line) =>
    line.includes('"') ? `the ${line.replace(/ .*/s, '')} handler` : `"${line.slice(0, -1)}"`,
  );
  return new Intl.ListFormat('en').format(names);
}

export const DRBD_GUARD_REASON =
  'so that a failover loses no acknowledged write. Writes pause while a lost peer is fenced; to accept the loss instead, set "fencing dont-care"';

export function describeDrbdGuardRecord({ file, original, lines }: DrbdGuardRecord): string {
  return `the cluster has added ${describeDrbdGuardLines(lines)} to ${file}, ${DRBD_GUARD_REASON}. The original file is ${original}`;
}

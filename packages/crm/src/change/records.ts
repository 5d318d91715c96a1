/** Stores the records of changes on both nodes, so that either node can finish a change or roll it back. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  CHANGE_RECORDS_PATH,
  type ChangeIdentity,
  type ChangeRecord,
  type ChangeRecords,
  isSameChange,
  LEGACY_RECIPE_PATHS,
  NO_CHANGE_RECORDS,
  parseChangeRecords,
  parseLegacyChangeRecord,
} from '@holdfast/crm-status';
import { type NodePair, onBothNodes, runScript } from './nodes.ts';

/** Includes the unfinished setups of earlier releases. */
export async function readChangeRecords(nodes: NodePair): Promise<Result<ChangeRecords, string>> {
  const copies = await readCopies(nodes, CHANGE_RECORDS_PATH, parseChangeRecords);
  if (!copies.ok) return copies;
  const [newest = NO_CHANGE_RECORDS] = copies.value.toSorted((a, b) => b.serial - a.serial);
  let { records } = newest;
  for (const path of LEGACY_RECIPE_PATHS) {
    const read = await readLegacyRecords(nodes, path);
    if (!read.ok) return read;
    const [legacy] = read.value.toSorted((a, b) => legacySerial(b) - legacySerial(a));
    if (legacy === undefined) continue;
    // The file outlasts its converted record if a command is interrupted between the two.
    const converted = records.find((each) => isSameChange(each, legacy));
    records = [...withoutChange(records, legacy), { ...(converted ?? legacy), legacyPath: path }];
  }
  return ok({ ...newest, records });
}

/** Returns the copies that the nodes have of one record of 0.5.0 or earlier. */
export function readLegacyRecords(
  nodes: NodePair,
  path: string,
): Promise<Result<readonly ChangeRecord[], string>> {
  return readCopies(nodes, path, (text) => parseLegacyChangeRecord(path, text));
}

function legacySerial({ data }: ChangeRecord): number {
  return (data as { readonly serial: number }).serial;
}

async function readCopies<Value>(
  nodes: NodePair,
  path: string,
  parse: (text: string) => Value | undefined,
): Promise<Result<readonly Value[], string>> {
  const copies = await onBothNodes<readonly Value[]>(nodes, async ({ name, access }) => {
    const file = await access.readFile(path);
    if (!file.ok) return fail(`${name}: ${file.fault}`);
    if (file.value === undefined) return ok([]);
    const value = parse(file.value.toString('utf8'));
    return value === undefined
      ? fail(
          `${name}: ${path} is damaged or was written by another version of Holdfast; remove it to continue`,
        )
      : ok([value]);
  });
  return copies.ok ? ok(copies.value.flat()) : copies;
}

/** Replaces or removes the record of one change. It must be used only while the lock is held. */
export type RecordWriter = (
  change: ChangeIdentity,
  record: ChangeRecord | undefined,
) => Promise<Result<unknown, string>>;

export function openRecordWriter(nodes: NodePair, initial: ChangeRecords): RecordWriter {
  let { serial, records } = initial;
  return async (change, record) => {
    const legacyPath = records.find((each) => isSameChange(each, change))?.legacyPath;
    serial += 1;
    records = [...withoutChange(records, change), ...(record === undefined ? [] : [record])];
    // Another change's file stays as it is, so that an earlier release can still finish it.
    const own = records.filter((each) => each.startedAtMs !== null);
    const text = JSON.stringify({ ...initial, serial, records: own }, withoutLegacyPath);
    const written = await onBothNodes(nodes, async ({ name, access }) => {
      const result = await access.writeFile(CHANGE_RECORDS_PATH, text, 0o600);
      return result.ok ? result : fail(`${name}: ${result.fault}`);
    });
    return written.ok && legacyPath !== undefined
      ? onBothNodes(nodes, (node) => runScript(node, 'rm -f -- "$1"', { args: [legacyPath] }))
      : written;
  };
}

function withoutLegacyPath(key: string, value: unknown): unknown {
  return key === 'legacyPath' ? undefined : value;
}

function withoutChange(
  records: readonly ChangeRecord[],
  change: ChangeIdentity,
): readonly ChangeRecord[] {
  return records.filter((each) => !isSameChange(each, change));
}

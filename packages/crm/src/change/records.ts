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
  SETUP_DIRECTORY,
} from '@holdfast/crm-status';
import { type NodePair, onBothNodes, type RecipeNode, runScript } from './nodes.ts';

/** `isDivergent` is set if one node has missed the last write, or has been replaced. */
export type StoredChanges = ChangeRecords & { readonly isDivergent: boolean };

/** Includes the unfinished setups and deployments of earlier releases. */
export async function readChangeRecords(nodes: NodePair): Promise<Result<StoredChanges, string>> {
  const newest = await readNewestCopy(nodes);
  if (!newest.ok) return newest;
  let { records } = newest.value;
  const deployments = await listLegacyDeployments(nodes);
  if (!deployments.ok) return deployments;
  for (const path of [...LEGACY_RECIPE_PATHS, ...deployments.value]) {
    const read = await readLegacyRecords(nodes, path);
    if (!read.ok) return read;
    const [legacy] = read.value.toSorted((a, b) => legacySerial(b) - legacySerial(a));
    if (legacy === undefined) continue;
    // The file outlasts its converted record if a command is interrupted between the two.
    const converted = records.find(
      (each) => isSameChange(each, legacy) && planText(each) === planText(legacy),
    );
    records = [...withoutChange(records, legacy), { ...(converted ?? legacy), legacyPath: path }];
  }
  return ok({ ...newest.value, records });
}

function planText({ data }: ChangeRecord): string {
  return JSON.stringify((data as { readonly plan?: unknown } | undefined)?.plan);
}

/** A damaged copy counts as missing if the other one is intact. One of a later format does not. */
async function readNewestCopy(nodes: NodePair): Promise<Result<StoredChanges, string>> {
  const texts = await onBothNodes(nodes, (node) => readText(node, CHANGE_RECORDS_PATH));
  if (!texts.ok) return texts;
  const copies = texts.value.map((text) => parseChangeRecords(text ?? ''));
  const [newest] = copies.flatMap((each) => each ?? []).toSorted((a, b) => b.serial - a.serial);
  const unusable = nodes.find((_, index) => {
    const text = texts.value[index];
    return (
      text !== undefined &&
      copies[index] === undefined &&
      (newest === undefined || /^\{"format":(?!1,)/.test(text))
    );
  });
  if (unusable !== undefined) return fail(damagedText(unusable, CHANGE_RECORDS_PATH));
  return ok({ ...(newest ?? NO_CHANGE_RECORDS), isDivergent: texts.value[0] !== texts.value[1] });
}

/** Gives both nodes the newer copy, or else the older one would return when the other node is replaced. Needs the lock. */
export async function healChangeRecords(nodes: NodePair): Promise<Result<unknown, string>> {
  const newest = await readNewestCopy(nodes);
  return newest.ok ? writeCopies(nodes, newest.value) : newest;
}

function writeCopies(
  nodes: NodePair,
  { format, serial, records }: ChangeRecords,
): Promise<Result<unknown, string>> {
  const text = JSON.stringify({ format, serial, records }, withoutLegacyPath);
  return onBothNodes(nodes, async ({ name, access }) => {
    const result = await access.writeFile(CHANGE_RECORDS_PATH, text, 0o600);
    return result.ok ? result : fail(`${name}: ${result.fault}`);
  });
}

async function readText(
  { name, access }: RecipeNode,
  path: string,
): Promise<Result<string | undefined, string>> {
  const file = await access.readFile(path);
  return file.ok ? ok(file.value?.toString('utf8')) : fail(`${name}: ${file.fault}`);
}

function damagedText({ name }: RecipeNode, path: string): string {
  return `${name}: ${path} is damaged or was written by a later version of Holdfast; upgrade this node, or remove the file`;
}

/** Returns the copies that the nodes have of one record of 0.5.0 or earlier. */
async function readLegacyRecords(
  nodes: NodePair,
  path: string,
): Promise<Result<readonly ChangeRecord[], string>> {
  const copies = await onBothNodes<readonly ChangeRecord[]>(nodes, async (node) => {
    const text = await readText(node, path);
    if (!text.ok) return text;
    if (text.value === undefined) return ok([]);
    const record = parseLegacyChangeRecord(path, text.value);
    return record === undefined ? fail(damagedText(node, path)) : ok([record]);
  });
  return copies.ok ? ok(copies.value.flat()) : copies;
}

async function listLegacyDeployments(nodes: NodePair): Promise<Result<readonly string[], string>> {
  const args = [`${SETUP_DIRECTORY}/compose`];
  const lists = await onBothNodes(nodes, (node) =>
    runScript(node, 'ls -d -- "$1"/*/pending 2>/dev/null; true', { args }),
  );
  if (!lists.ok) return lists;
  const paths = lists.value.join('\n').split('\n');
  return ok([...new Set(paths.filter((path) => path.endsWith('/pending')))].sort());
}

/** A deployment has no serial number. Its newer copy is the one that records a failure. */
function legacySerial({ data }: ChangeRecord): number {
  const { serial, failure } = data as { readonly serial?: number; readonly failure?: string };
  return serial ?? Number(failure !== undefined);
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
    const written = await writeCopies(nodes, { ...initial, serial, records: own });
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

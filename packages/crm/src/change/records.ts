/** Stores the records of changes on both nodes, so that either node can finish a change or roll it back. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  CHANGE_RECORDS_PATH,
  type ChangeIdentity,
  type ChangeRecord,
  type ChangeRecords,
  isSameChange,
  NO_CHANGE_RECORDS,
  parseChangeRecords,
  SETUP_DIRECTORY,
} from '@holdfast/crm-status';
import { type NodePair, onBothNodes, type RecipeNode, runScript } from './nodes.ts';

const REMOVE_CONVERTED_FILES = `cd ${SETUP_DIRECTORY} && rm -f service.json postgres.json vm.json kubernetes.json compose/*/pending`;

/** `isDivergent` is set if one node has missed the last write, or has been replaced. */
export type StoredChanges = ChangeRecords & { readonly isDivergent: boolean };

/** A damaged copy counts as missing if the other one is intact. One of a later format does not. */
export async function readChangeRecords(nodes: NodePair): Promise<Result<StoredChanges, string>> {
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
  const newest = await readChangeRecords(nodes);
  return newest.ok ? writeCopies(nodes, newest.value) : newest;
}

function writeCopies(
  nodes: NodePair,
  { format, serial, records, converted }: ChangeRecords,
): Promise<Result<unknown, string>> {
  const text = JSON.stringify({ format, serial, records, converted });
  return onBothNodes<unknown>(nodes, async (node) => {
    const result = await node.access.writeFile(CHANGE_RECORDS_PATH, text, 0o600);
    if (!result.ok) return fail(`${node.name}: ${result.fault}`);
    // A peer with 0.6.0 would offer to roll back a finished setup from its unconverted copy. Remove in 0.8.0.
    return converted === undefined ? result : runScript(node, REMOVE_CONVERTED_FILES);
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

/** Replaces or removes the record of one change. It must be used only while the lock is held. */
export type RecordWriter = (
  change: ChangeIdentity,
  record: ChangeRecord | undefined,
) => Promise<Result<unknown, string>>;

export function openRecordWriter(nodes: NodePair, initial: ChangeRecords): RecordWriter {
  let { serial, records } = initial;
  return (change, record) => {
    serial += 1;
    records = records.filter((each) => !isSameChange(each, change)).concat(record ?? []);
    return writeCopies(nodes, { ...initial, serial, records });
  };
}

/** Stores the arbitrator's vote records on disk. The file is replaced atomically and flushed. */
import { readFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { parseJson } from '@holdfast/base';
import { replaceFile } from '@holdfast/base/replace-file';
import type { QnetdClusterRecord } from '@holdfast/qdevice';

const FORMAT = 1;

export type RecordReading =
  | { readonly kind: 'read'; readonly clusters: readonly QnetdClusterRecord[] }
  | { readonly kind: 'absent' }
  | { readonly kind: 'broken'; readonly path: string };

function pathIn(directory: string): string {
  return join(directory, 'votes.json');
}

export function readRecordFile(directory: string): RecordReading {
  const path = pathIn(directory);
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch {
    return { kind: 'absent' };
  }
  const clusters = parseRecords(text);
  return clusters === undefined ? { kind: 'broken', path } : { kind: 'read', clusters };
}

function parseRecords(text: string): readonly QnetdClusterRecord[] | undefined {
  const { format, clusters } = (parseJson(text) ?? {}) as Partial<Record<string, unknown>>;
  return format === FORMAT && Array.isArray(clusters) && clusters.every(isRecord)
    ? clusters
    : undefined;
}

function isRecord(value: unknown): value is QnetdClusterRecord {
  if (typeof value !== 'object' || value === null) return false;
  const {
    name,
    partition,
    heartbeatMs,
    identity,
    reserved = [],
    lastQuorate,
  } = value as Partial<Record<string, unknown>>;
  if (!isIdList(reserved) || !isNodeSet(identity, 'members')) return false;
  if (!isNodeSet(lastQuorate, 'identity')) return false;
  return typeof name === 'string' && isIdList(partition) && typeof heartbeatMs === 'number';
}

/** Checks an optional part of a record that consists of node IDs and the cluster's identity under `key`. */
function isNodeSet(value: unknown, key: string): boolean {
  if (value === undefined) return true;
  if (typeof value !== 'object' || value === null) return false;
  const { [key]: identity, nodeIds } = value as Partial<Record<string, unknown>>;
  return typeof identity === 'string' && isIdList(nodeIds);
}

function isIdList(value: unknown): boolean {
  return Array.isArray(value) && value.every((id) => Number.isInteger(id));
}

export async function writeRecordFile(
  directory: string,
  clusters: readonly QnetdClusterRecord[],
): Promise<void> {
  const path = pathIn(directory);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await replaceFile(path, `${JSON.stringify({ format: FORMAT, clusters })}\n`, { mode: 0o600 });
}

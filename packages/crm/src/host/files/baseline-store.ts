/** Keeps the baseline on both nodes. */
import { ok, type Result } from '@holdfast/base';
import {
  advanceBaseline,
  type Baseline,
  baselineText,
  mergeBaselines,
  type Observation,
  parseBaseline,
} from './baseline.ts';
import type { FileNodes } from './changes.ts';
import { checksumOfBytes, SAME_BASELINE } from './requests.ts';

type Update = {
  readonly known: Baseline;
  readonly current: Baseline;
  /** A baseline that cannot be written does not prevent a copy. */
  readonly errors: readonly string[];
};

/** A node's file is left alone if another comparison has replaced it in the meantime. */
export async function updateBaseline(
  [own, other]: FileNodes,
  observed: Observation,
  isPeerKeeping: boolean,
): Promise<Result<Update, string>> {
  const keepers = [
    { node: own, peer: other.name },
    ...(isPeerKeeping ? [{ node: other, peer: own.name }] : []),
  ];
  const stored: Buffer[] = [];
  for (const { node, peer } of keepers) {
    const [first] = stored;
    const known = first && { knownDigest: checksumOfBytes(first) };
    const read = await node.request({ operation: 'recall', peer, ...known });
    if (!read.ok) return read;
    stored.push(
      first !== undefined && read.value.equals(Buffer.from(SAME_BASELINE)) ? first : read.value,
    );
  }
  const known = [...new Set(stored.map(String))].map(parseBaseline).reduce(mergeBaselines);
  const current = advanceBaseline(known, observed);
  const content = Buffer.from(baselineText(current));
  const errors: string[] = [];
  for (const [index, { node, peer }] of keepers.entries()) {
    const replaced = stored[index] ?? Buffer.alloc(0);
    if (replaced.equals(content)) continue;
    const replacedDigest = checksumOfBytes(replaced);
    const written = await node.request({ operation: 'remember', peer, replacedDigest }, content);
    if (!written.ok) errors.push(`could not record which files are equal: ${written.fault}`);
  }
  return ok({ known, current, errors });
}

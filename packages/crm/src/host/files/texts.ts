/** Reads the text files among the changes. */
import {
  COMPARED_TEXT_BYTES_MAX,
  ok,
  type Result,
  withoutAlignment,
  withoutCommentLines,
} from '@holdfast/base';
import { type FileNodes, linkChain, type Listings } from './changes.ts';
import { readFiles } from './listing.ts';
import type { FileNode, FileChange, FileListing } from './requests.ts';

/** The contents of one file on the source and on the destination. */
export type TextPair = readonly [string, string];

const REQUEST_BYTES = 4 * 2 ** 20;
/** The smallest files are read first. */
const NODE_BYTES_MAX = 24 * 2 ** 20;

/** A link has the text of its target, and a file that the destination lacks is empty there. */
export async function readTexts(
  nodes: FileNodes,
  listings: Listings,
  changes: readonly FileChange[],
): Promise<Result<ReadonlyMap<string, TextPair>, string>> {
  const paths = changes.filter(({ here }) => here !== undefined).map(({ path }) => path);
  const [own, other] = await Promise.all([
    readTextsOn(nodes[0], listings[0], paths),
    readTextsOn(nodes[1], listings[1], paths),
  ]);
  if (!own.ok) return own;
  if (!other.ok) return other;
  const pairs = paths.flatMap((path, index) => {
    const [here, there] = [own.value[index], listings[1].has(path) ? other.value[index] : ''];
    return here === undefined || there === undefined ? [] : [[path, [here, there]] as const];
  });
  return ok(new Map(pairs));
}

/** Returns true if the files differ only in comments and spacing. */
export function isCosmetic({ here, there }: FileChange, texts: TextPair | undefined): boolean {
  if (texts === undefined || here?.type !== 'f' || there?.type !== 'f') return false;
  const [own, other] = texts.map((text) => withoutAlignment(withoutCommentLines(text)));
  return own === other && here.mode === there.mode && here.owner === there.owner;
}

async function readTextsOn(
  node: FileNode,
  listing: FileListing,
  paths: readonly string[],
): Promise<Result<readonly (string | undefined)[], string>> {
  const targets = paths.map((path) => linkChain(listing, path).at(-1) ?? path);
  const texts = new Map<string | undefined, string>();
  for (const request of splitIntoRequests(listing, targets)) {
    const contents = await readFiles(node, request);
    if (!contents.ok) return contents;
    for (const [index, text] of contents.value.entries())
      if (!text.includes('\0')) texts.set(request[index], text);
  }
  return ok(targets.map((path) => texts.get(path)));
}

function splitIntoRequests(listing: FileListing, paths: readonly string[]): readonly string[][] {
  const small = [...new Set(paths)]
    .map((path) => {
      const file = listing.get(path);
      return { path, size: file?.type === 'f' ? file.sizeBytes : Infinity };
    })
    .filter(({ size }) => size <= COMPARED_TEXT_BYTES_MAX)
    .sort((a, b) => a.size - b.size);
  const requests: string[][] = [];
  let total = 0;
  for (const { path, size } of small) {
    total += size;
    if (total < NODE_BYTES_MAX) (requests[Math.floor(total / REQUEST_BYTES)] ??= []).push(path);
  }
  return requests.map((each) => each.sort());
}

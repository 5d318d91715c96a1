/** Compares the listed files of services between two nodes (`docs/internals/decisions/0041-service-files.md`). */
import { basename, dirname } from 'node:path';
import {
  COMPARED_TEXT_BYTES_MAX,
  fail,
  isBelow,
  ok,
  type Result,
  withoutAlignment,
  withoutCommentLines,
} from '@holdfast/base';
import type { Methods, ServiceFile } from '@holdfast/ipc';
import { callDaemonFromShell, type CrmShell } from '../../core/shell.ts';
import {
  type FileNodes,
  findChanges,
  isNewerThere,
  isTypeConflict,
  linkChain,
  type Listings,
  listOnBoth,
} from './changes.ts';
import { findNodeSpecific, type TextPair } from './node-specific.ts';
import {
  type FileChange,
  type FileListing,
  type FileNode,
  parentsOf,
  readFiles,
} from './operations.ts';

export type ServiceFileList = Methods['resource.files']['result'];

export type FileDifference = FileChange & {
  readonly resource: string;
  /** A `node-specific` file is a setting that describes its own node. */
  readonly kind: ServiceFile['kind'] | 'node-specific';
  /** Set if the files differ only in comments and spacing. */
  readonly isCosmetic: boolean;
  /** Set if the destination may have the later change. */
  readonly isNewerThere: boolean;
  /** Present if both are small text files, or links to them. A missing file is empty. */
  readonly texts: TextPair | undefined;
};

const KINDS_BY_PRECEDENCE: readonly ServiceFile['kind'][] = [
  'local',
  'shared',
  'setting',
  'program',
];
const KEY_OR_CERTIFICATE = /\.(pem|crt|cer|key)$/;

export async function readServiceFiles(
  shell: CrmShell,
  resources?: readonly string[],
): Promise<Result<ServiceFileList, string>> {
  const list = await callDaemonFromShell(shell, 'resource.files', resources ? { resources } : {});
  return list.ok ? list : fail(list.fault.message);
}

/** If `only` has paths, the comparison is limited to them and to what they lead to. */
export async function compareServiceFiles(
  nodes: FileNodes,
  list: readonly ServiceFile[],
  only: readonly string[] = [],
): Promise<Result<readonly FileDifference[], string>> {
  const files = list.flatMap((file) => comparedEntry(nodes, list, file) ?? []);
  const listed = await listOnBoth(
    nodes,
    files.map(({ path }) => path),
  );
  if (!listed.ok) return listed;
  const listings = listed.value;
  const selected = only.flatMap((path) => selectPaths(listings[0], files, path));
  const changes = findChanges(listings).filter(
    ({ path }) => only.length === 0 || selected.some((top) => isBelow(top, path)),
  );
  const texts = await readTexts(nodes, listings, changes);
  if (!texts.ok) return texts;
  const specific = findNodeSpecific(nodes, texts.value).flatMap((path) =>
    listings.flatMap((listing) => linkChain(listing, path)),
  );
  return ok(
    changes.flatMap((change): FileDifference | readonly [] => {
      const { path } = change;
      const entry = entryOf(files, change);
      if (entry === undefined) return [];
      const pair = texts.value.get(path);
      return {
        ...change,
        resource: entry.resource,
        kind: entry.kind === 'setting' && specific.includes(path) ? 'node-specific' : entry.kind,
        isCosmetic: isCosmetic(change, pair),
        isNewerThere: isNewerThere(change) || mayBeNewThere(listings[0], change),
        texts: pair,
      };
    }),
  );
}

/** PostgreSQL copies a database only into an empty directory, so a node that has none gets none of its settings. */
function comparedEntry(
  nodes: FileNodes,
  list: readonly ServiceFile[],
  file: ServiceFile,
): ServiceFile | undefined {
  if (file.kind !== 'database') return file;
  const holders = list.filter(
    ({ kind, resource }) => kind === file.kind && resource === file.resource,
  );
  return nodes.every(({ name }) => holders.some(({ node }) => node === name))
    ? { ...file, kind: 'setting' }
    : undefined;
}

function selectPaths(
  own: FileListing,
  files: readonly ServiceFile[],
  top: string,
): readonly string[] {
  return [
    top,
    ...files.filter(({ source }) => isBelow(top, source)).map(({ path }) => path),
    ...[...own.keys()].filter((path) => isBelow(top, path)).flatMap((path) => linkChain(own, path)),
  ];
}

/** The old target of a link, such as an earlier certificate, may stay on the destination. */
function entryOf(
  files: readonly ServiceFile[],
  { path, here }: FileChange,
): ServiceFile | undefined {
  const rank = ({ kind }: ServiceFile): number => KINDS_BY_PRECEDENCE.indexOf(kind);
  return files
    .filter((each) => isBelow(each.path, path))
    .filter(
      (each) =>
        here !== undefined || !each.isIndirect || (each.kind !== 'setting' && each.path !== path),
    )
    .toSorted((a, b) => rank(a) - rank(b))[0];
}

/** A file that only the destination has was not deleted here if it is newer than the directory. */
function mayBeNewThere(own: FileListing, { path, here, there }: FileChange): boolean {
  if (here !== undefined || there === undefined) return false;
  const [directory] = parentsOf(path).flatMap((parent) => own.get(parent) ?? []);
  return there.modifiedAt > (directory?.modifiedAt ?? -Infinity);
}

function isCosmetic({ here, there }: FileChange, texts: TextPair | undefined): boolean {
  if (texts === undefined || here?.type !== 'f' || there?.type !== 'f') return false;
  const [own, other] = texts.map((text) => withoutAlignment(withoutCommentLines(text)));
  return own === other && here.mode === there.mode && here.owner === there.owner;
}

async function readTexts(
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

async function readTextsOn(
  node: FileNode,
  listing: FileListing,
  paths: readonly string[],
): Promise<Result<readonly (string | undefined)[], string>> {
  const targets = paths.map((path) => linkChain(listing, path).at(-1) ?? path);
  const small = targets.filter((path) => {
    const file = listing.get(path);
    return file?.type === 'f' && file.sizeBytes <= COMPARED_TEXT_BYTES_MAX;
  });
  const contents = await readFiles(node, small);
  if (!contents.ok) return contents;
  const bytes = targets.map((path) => contents.value.get(path));
  return ok(
    bytes.map((each) => (each?.includes(0) === false ? each.toString('latin1') : undefined)),
  );
}

export function isCopiedKind({ kind }: Pick<FileDifference, 'kind'>): boolean {
  return kind === 'shared' || kind === 'setting';
}

/** Returns the differences that a copy removes. Without `overwrite`, it neither replaces newer files nor removes any. */
export function selectCopies(
  differences: readonly FileDifference[],
  overwrite: boolean,
): readonly FileDifference[] {
  const isOwn = ({ kind }: FileDifference): boolean => kind === 'local' || kind === 'node-specific';
  const hasSibling = ({ resource }: FileDifference, test: typeof isOwn): boolean =>
    differences.some((each) => each.resource === resource && test(each));
  const isNewerKey = (file: FileDifference): boolean =>
    isCopiedKind(file) && isNewerThere(file) && KEY_OR_CERTIFICATE.test(file.path);
  return differences.filter((file) => {
    if (!isCopiedKind(file) || isTypeConflict(file)) return false;
    // The node's own settings may be what refers to the file.
    const usesIt = (each: FileDifference): boolean =>
      isOwn(each) && each.texts?.[1].includes(basename(file.path)) === true;
    if (file.here === undefined)
      return overwrite && (file.kind === 'shared' || !hasSibling(file, usesIt));
    // A certificate must not arrive without its key, or the reverse.
    const isSplit = KEY_OR_CERTIFICATE.test(file.path) && hasSibling(file, isNewerKey);
    return overwrite || !(file.isNewerThere || isSplit);
  });
}

/** Returns true for a setting that only the destination has, if a new one beside it may be meant to replace it. */
export function mayBeReplaced(file: FileDifference, copies: readonly FileDifference[]): boolean {
  const { kind, path, here } = file;
  if (kind !== 'setting' || here !== undefined || KEY_OR_CERTIFICATE.test(path)) return false;
  return copies.some((each) => each.there === undefined && dirname(each.path) === dirname(path));
}

/** Names the differing files that are left alone although the user has not asked for that. */
export function skippedFileWarnings(differences: readonly FileDifference[]): readonly string[] {
  return differences.flatMap(({ kind, path, resource, isCosmetic }) => {
    if (kind === 'program' && !isCosmetic)
      return `${path} differs, but programs are not copied; install it on each node, or list it in shared-files of ${resource}`;
    return kind === 'node-specific'
      ? `${path} is not copied, because it describes one node; to decide this yourself, list it in local-files or shared-files of ${resource}`
      : [];
  });
}

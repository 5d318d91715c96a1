/** Decides which differences a copy removes, and why it leaves the others alone. */
import { basename, dirname } from 'node:path';
import { shellLine, withoutCommentLines } from '@holdfast/base';
import type { FileHistory } from './baseline.ts';
import { type FileNodes, isTypeConflict } from './changes.ts';
import { certificateIn, holdsPrivateKey, publicKeyIn } from './keys.ts';
import { parentsOf } from './requests.ts';
import type { FileDifference } from './service-files.ts';

export type HoldReason =
  | Exclude<FileHistory, 'changed-here'>
  | 'local'
  | 'program'
  | 'type-conflict'
  | 'deleted'
  | 'names-source'
  | 'partner';

export type HeldFile = FileDifference & {
  readonly reason: HoldReason;
  /** The file that is left alone, and without which this one must not arrive. */
  readonly partner?: string;
};

export type Selection = {
  readonly copies: readonly FileDifference[];
  readonly held: readonly HeldFile[];
};

export type CopyPolicy = {
  /** The names and addresses of the source, and those of the destination. */
  readonly identities: readonly [readonly string[], readonly string[]];
  /** The reasons that the user has overruled. */
  readonly overruled: readonly HoldReason[];
};

export const OVERWRITTEN: readonly HoldReason[] = [
  'changed-there',
  'changed-on-both',
  'never-equal',
  'as-found',
  'forgotten',
  'deleted',
  'names-source',
];

/** Postfix and others read a table from a compiled file next to it. */
const COMPILED_TABLE = /\.(c?db|lmdb)$/;
const KEY_OR_CERTIFICATE = /\.(pem|crt|cer|key)$/;

export function selectCopies(
  differences: readonly FileDifference[],
  { identities, overruled }: CopyPolicy,
): Selection {
  const namesSource = sourceNameTest(differences, identities);
  const held = new Map<string, HeldFile>();
  for (const file of differences) {
    const reason = reasonsOf(file, namesSource).find((each) => !overruled.includes(each));
    if (reason !== undefined) held.set(file.path, { ...file, reason });
  }
  if (held.size > 0) holdPartners(differences, held);
  holdUsedFiles(differences, held);
  const free = differences.filter(({ path }) => !held.has(path));
  // A directory's mode protects the files that arrive in it.
  const parents = parentsOf(free.filter(({ here }) => here).map(({ path }) => path));
  for (const { path, reason } of held.values())
    if (parents.has(path) && OVERWRITTEN.includes(reason)) held.delete(path);
  return { copies: differences.filter(({ path }) => !held.has(path)), held: [...held.values()] };
}

function reasonsOf(
  file: FileDifference,
  namesSource: (file: FileDifference) => boolean,
): readonly HoldReason[] {
  const { kind, history, here } = file;
  if (kind === 'local' || kind === 'program') return [kind];
  if (isTypeConflict(file)) return ['type-conflict'];
  return [
    ...(history === 'changed-here' ? [] : [history]),
    ...(here === undefined ? (['deleted'] as const) : []),
    ...(namesSource(file) ? (['names-source'] as const) : []),
  ];
}

/** The destination's version is the baseline's, so a surplus of mentions on the source was added by the change. */
function sourceNameTest(
  differences: readonly FileDifference[],
  identities: CopyPolicy['identities'],
): (file: FileDifference) => boolean {
  const [source, destination] = [mentionPattern(identities[0]), mentionPattern(identities[1])];
  // A renewed certificate may be a new file. It is judged through its link, which has the earlier text.
  const successors = new Set(differences.flatMap(({ there, targets }) => (there ? targets : [])));
  return ({ path, here, there, texts = ['', ''] }) => {
    if (here === undefined || (there === undefined && successors.has(path))) return false;
    const [own = '', other = ''] = [here, there].map((version, index) =>
      version === undefined
        ? ''
        : `${basename(path)} ${version.type === 'l' ? version.digest : ''} ${describedText(texts[index])}`,
    );
    const adds = (pattern: RegExp): boolean =>
      (own.match(pattern)?.length ?? 0) > (other.match(pattern)?.length ?? 0);
    return adds(source) && !adds(destination);
  };
}

function mentionPattern(names: readonly string[]): RegExp {
  const words = names.map((each) => each.replace(/\W/g, '\\$&'));
  return new RegExp(`(?<![a-z\\d])(${words.join('|')})(?![a-z\\d])`, 'gi');
}

function describedText(text = ''): string {
  const certificate = certificateIn(text);
  if (certificate !== undefined)
    return `${certificate.subject} ${certificate.subjectAltName ?? ''}`;
  return holdsPrivateKey(text) ? '' : withoutCommentLines(text);
}

/** A key and its certificate, a link and its target, and a table and its compiled form arrive together or not at all. */
function holdPartners(differences: readonly FileDifference[], held: Map<string, HeldFile>): void {
  const members = new Map<string, FileDifference[]>();
  for (const file of differences)
    for (const bond of bondsOf(file)) members.set(bond, [...(members.get(bond) ?? []), file]);
  // The loop also visits the files that it adds.
  for (const holder of held.values()) {
    if (holder.isCosmetic || holder.here === undefined) continue;
    const { path, partner = path } = holder;
    for (const file of bondsOf(holder).flatMap((bond) => members.get(bond) ?? []))
      if (!held.has(file.path)) held.set(file.path, { ...file, reason: 'partner', partner });
  }
}

/** The destination's own settings may be what refers to a file that only it has. */
function holdUsedFiles(differences: readonly FileDifference[], held: Map<string, HeldFile>): void {
  const holders = [...held.values()].filter(({ texts }) => texts !== undefined);
  for (const file of differences) {
    if (file.here !== undefined || file.kind === 'shared' || held.has(file.path)) continue;
    const user = holders.find(({ texts }) => texts?.[1].includes(basename(file.path)));
    if (user) held.set(file.path, { ...file, reason: 'partner', partner: user.path });
  }
}

/** Files that have a bond in common belong together. */
function bondsOf({ path, targets, kind, texts = ['', ''] }: FileDifference): readonly string[] {
  return [
    // A link may lead to a file that each node has its own version of.
    ...(kind === 'local' || kind === 'program'
      ? []
      : [path.replace(COMPILED_TABLE, ''), ...targets]),
    ...(KEY_OR_CERTIFICATE.test(path) ? [path.replace(KEY_OR_CERTIFICATE, '.pem')] : []),
    ...texts.flatMap((text) => publicKeyIn(text) ?? []),
  ];
}

/** Returns true for a deleted file that may have been renamed, so that the destination would have it twice. */
export function mayBeReplaced(file: HeldFile, copies: readonly FileDifference[]): boolean {
  const { reason, path } = file;
  if (reason !== 'deleted' || KEY_OR_CERTIFICATE.test(path)) return false;
  return copies.some((each) => each.there === undefined && dirname(each.path) === dirname(path));
}

/** States why a file is left alone, and what the user can do. Returns undefined if there is nothing to report. */
export function holdText(
  file: HeldFile,
  [{ name: source }, { name: node }]: FileNodes,
): string | undefined {
  const { path, resource, here, there, partner = '' } = file;
  if (file.isCosmetic) return undefined;
  const only = shellLine('--only', path);
  const choice = `to ${here ? 'copy' : 'remove'} it, run crm resource sync-files --overwrite ${only}; to keep it, list it in local-files of ${resource}`;
  const unequal =
    here && there
      ? 'has never been equal on the nodes'
      : `has only been on ${here ? source : node}`;
  const change = here && there ? 'changed' : there ? 'created' : 'deleted';
  const texts: Record<HoldReason, string | undefined> = {
    local: undefined,
    program: `differs, but programs are not copied; install it on each node, or list it in shared-files of ${resource}`,
    'type-conflict': 'is a directory on only one node; correct this by hand',
    deleted: `exists only on ${node}; to remove it, run crm resource sync-files --delete ${only}`,
    'changed-there': `was ${change} on ${node}; run crm resource sync-files there, or crm resource sync-files --overwrite ${only} here`,
    'changed-on-both': `was changed on both nodes; ${choice}`,
    'never-equal': `${unequal}; ${choice}`,
    'as-found': `${unequal}; ${choice}`,
    forgotten: `differs, and the nodes have no common record of it; ${choice}`,
    'names-source': `would give ${node} the name or address of ${source}; ${choice}`,
    partner: `is left alone, because it belongs to ${partner}`,
  };
  const text = texts[file.reason];
  return text && `${path} ${text}`;
}

/** Compares the listed files of services between two nodes (`docs/internals/decisions/0041-service-files.md`). */
import { isBelow, ok, type Result } from '@holdfast/base';
import type { ServiceFile } from '@holdfast/ipc';
import { updateBaseline } from './baseline-store.ts';
import { type FileHistory, historyOf } from './baseline.ts';
import { type FileNodes, findChanges, linkChain, type Listings, listOnBoth } from './changes.ts';
import { type FileChange, type FileListing, parentsOf, topOf } from './requests.ts';
import { withContainerOwners } from './owners.ts';
import type { FileScope } from './scope.ts';
import { isCosmetic, readTexts, type TextPair } from './texts.ts';

export type FileDifference = FileChange &
  Pick<ServiceFile, 'resource' | 'kind' | 'source'> & {
    /** All resources that list the file. */
    readonly users: readonly string[];
    readonly history: FileHistory;
    /** The paths that the source's link leads to. */
    readonly targets: readonly string[];
    /** Set if the files differ only in comments and spacing. */
    readonly isCosmetic: boolean;
    /** Present if both are small text files, or links to them. A missing file is empty. */
    readonly texts: TextPair | undefined;
  };

export type Survey = {
  /** The entries of the list that were compared. */
  readonly entries: readonly ServiceFile[];
  readonly listings: Listings;
  /** The mount points in the compared trees. */
  readonly mounts: readonly string[];
  readonly hasOldRelease: boolean;
  readonly warnings: readonly string[];
  readonly historyOf: (change: FileChange) => FileHistory;
};

export type Comparison = Survey & { readonly files: readonly FileDifference[] };

const KINDS_BY_PRECEDENCE: readonly ServiceFile['kind'][] = [
  'local',
  'shared',
  'setting',
  'program',
];

/** Lists the files on both nodes, and records those that are equal. */
export async function surveyServiceFiles(
  nodes: FileNodes,
  scope: FileScope,
): Promise<Result<Survey, string>> {
  const entries = scope.files.flatMap((file) => comparedEntry(nodes, scope.files, file) ?? []);
  const tops = new Set(entries.map(({ path }) => path));
  const listed = await listOnBoth(nodes, [...tops], scope.mounts);
  if (!listed.ok) return listed;
  const { mounts, hasOldRelease } = listed.value;
  const { listings, warnings } = withContainerOwners(nodes, scope, listed.value.listings);
  const baseline = await updateBaseline(nodes, { entries, listings, mounts }, !hasOldRelease);
  if (!baseline.ok) return baseline;
  const { known, current, errors } = baseline.value;
  return ok({
    entries,
    listings,
    mounts: [...mounts].filter((path) => topOf(tops, path) !== undefined),
    hasOldRelease,
    warnings: [...warnings, ...errors],
    historyOf: (change) => historyOf(known, current, change),
  });
}

/** If `only` has paths, the differences are limited to them and to what they lead to. */
export async function compareServiceFiles(
  nodes: FileNodes,
  scope: FileScope,
  only: readonly string[] = [],
): Promise<Result<Comparison, string>> {
  const survey = await surveyServiceFiles(nodes, scope);
  if (!survey.ok) return survey;
  const { entries, listings } = survey.value;
  const selected = new Set(only.flatMap((path) => selectPaths(listings[0], entries, path)));
  const changes = findChanges(listings).filter(
    ({ path }) => only.length === 0 || topOf(selected, path) !== undefined,
  );
  const texts = await readTexts(nodes, listings, changes);
  if (!texts.ok) return texts;
  const entriesOf = coveringEntries(entries);
  const files = changes.flatMap((change): FileDifference | readonly [] => {
    const { path, here, there } = change;
    const covering = entriesOf(change);
    if (covering[0] === undefined) return [];
    const { resource, kind, source } = covering[0];
    const pair = texts.value.get(path);
    return {
      path,
      here,
      there,
      resource,
      kind,
      source,
      users: covering.map((each) => each.resource),
      history: survey.value.historyOf(change),
      targets: linkChain(listings[0], path).slice(1),
      isCosmetic: isCosmetic(change, pair),
      texts: pair,
    };
  });
  return ok({ ...survey.value, files });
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

/** The entry that decides comes first. The old target of a link, such as an earlier certificate, may stay on the destination. */
function coveringEntries(
  entries: readonly ServiceFile[],
): (change: FileChange) => readonly ServiceFile[] {
  const rank = ({ kind }: ServiceFile): number => KINDS_BY_PRECEDENCE.indexOf(kind);
  const byPath = new Map<string, readonly ServiceFile[]>();
  for (const each of entries) byPath.set(each.path, [...(byPath.get(each.path) ?? []), each]);
  const tops = new Set(byPath.keys());
  const byTop = new Map<string | undefined, readonly ServiceFile[]>();
  for (const top of tops) {
    const covering = [top, ...parentsOf([top])].flatMap((path) => byPath.get(path) ?? []);
    byTop.set(
      top,
      covering.sort((a, b) => rank(a) - rank(b)),
    );
  }
  return ({ path, here }) =>
    (byTop.get(topOf(tops, path)) ?? []).filter(
      (each) =>
        here !== undefined || !each.isIndirect || (each.kind !== 'setting' && each.path !== path),
    );
}

/**
 * Remembers the version in which two nodes last had each file alike, and so tells which of them has changed it
 * (`docs/internals/decisions/0041-service-files.md`).
 *
 * Only what was seen on both nodes is recorded, and a copy only after the destination has verified and finished it. An
 * interruption can therefore leave an entry out of date, which makes a later change look like one on both nodes. It can
 * never make a version that only the destination has look like a common one.
 */
import { parseJsonText } from '@holdfast/base';
import type { ServiceFile } from '@holdfast/ipc';
import { linkChain, type Listings, stateText } from './changes.ts';
import { type FileChange, type FileState, topOf } from './requests.ts';

export type Baseline = {
  /** The resources that have been compared. */
  readonly resources: ReadonlySet<string>;
  /** The trees that have been compared. A path in them that has no entry was missing on both nodes. */
  readonly tops: ReadonlySet<string>;
  /** The last common state, or a text that begins with `NEVER`. */
  readonly files: ReadonlyMap<string, string>;
};

/**
 * `as-found` has never been equal either, but was already seen in these versions. A `forgotten` file was equal, but only
 * one node remembers in which state.
 */
export type FileHistory =
  | 'changed-here'
  | 'changed-there'
  | 'changed-on-both'
  | 'never-equal'
  | 'as-found'
  | 'forgotten';

export type Observation = {
  readonly entries: readonly Pick<ServiceFile, 'resource' | 'path' | 'kind'>[];
  readonly listings: Listings;
  readonly mounts: ReadonlySet<string>;
};

const NEVER = '!';
const FORGOTTEN = `${NEVER}?`;
const MISSING = stateText(undefined);
const CERTBOT_VERSION = /^(.*\/letsencrypt\/archive\/[^/]+\/[a-z]+)(\d+)\.pem$/;

/** A damaged file counts as an empty baseline. */
export function parseBaseline(text: string): Baseline {
  const parsed = parseJsonText(text);
  const fields = (parsed.ok ? (parsed.value ?? {}) : {}) as Readonly<Record<string, unknown>>;
  const [resources, tops, paths, states] = ['resources', 'tops', 'paths', 'states'].map((name) => {
    const list = fields[name];
    return Array.isArray(list) ? list.map(String) : undefined;
  });
  const files = new Map(paths?.map((path, index) => [path, states?.[index] ?? FORGOTTEN]));
  return { resources: new Set(paths && resources), tops: new Set(paths && tops), files };
}

export function baselineText({ resources, tops, files }: Baseline): string {
  const paths = [...files.keys()].sort();
  const states = paths.map((path) => files.get(path));
  return `${JSON.stringify({ resources: [...resources].sort(), tops: [...tops].sort(), paths, states })}\n`;
}

function entryOf({ files, tops }: Baseline, path: string): string | undefined {
  return files.get(path) ?? (topOf(tops, path) === undefined ? undefined : MISSING);
}

/**
 * A common state counts only if both nodes remember it. Otherwise, the defaults on a reinstalled node would look like
 * its own changes.
 */
export function mergeBaselines(one: Baseline, other: Baseline): Baseline {
  const files = new Map<string, string>();
  for (const path of [...one.files.keys(), ...other.files.keys()]) {
    const [first = '', second = ''] = [entryOf(one, path), entryOf(other, path)];
    const unequal = [first, second].find((entry) => entry.startsWith(NEVER));
    files.set(path, first === second ? first : (unequal ?? FORGOTTEN));
  }
  return {
    resources: new Set([...one.resources].filter((id) => other.resources.has(id))),
    tops: new Set([...one.tops].filter((path) => other.tops.has(path))),
    files,
  };
}

/** Returns the baseline after a comparison. Entries outside the compared trees stay. */
export function advanceBaseline(known: Baseline, observed: Observation): Baseline {
  const { entries, listings, mounts } = observed;
  const [own, other] = listings;
  const before = { ...known, tops: new Set([...known.tops, ...appearedTops(known, observed)]) };
  const tops = new Set(entries.map(({ path }) => path));
  const isCompared = (path: string): boolean =>
    topOf(tops, path) !== undefined && topOf(mounts, path) === undefined;
  const files = new Map([...known.files].filter(([path]) => !isCompared(path)));
  for (const path of new Set([...own.keys(), ...other.keys()])) {
    const [here, there] = [stateText(own.get(path)), stateText(other.get(path))];
    const entry = here === there ? here : (entryOf(before, path) ?? neverEntry(here, there));
    if (entry !== MISSING) files.set(path, entry);
  }
  for (const [path, entry] of certbotEntries(listings))
    if (files.get(path)?.startsWith(NEVER) === true) files.set(path, entry);
  return {
    resources: new Set([...known.resources, ...entries.map(({ resource }) => resource)]),
    tops: new Set([...known.tops, ...tops]),
    files,
  };
}

/** Returns the baseline after a copy. */
export function withCopies(known: Baseline, copies: readonly FileChange<FileState>[]): Baseline {
  const files = new Map(known.files);
  for (const { path, here } of copies)
    if (here === undefined) files.delete(path);
    else files.set(path, stateText(here));
  return { ...known, files };
}

/** A path that one node lacks is new if it joins the list of a known resource, or if it must be equal. */
function appearedTops(known: Baseline, { entries, listings }: Observation): readonly string[] {
  return entries
    .filter(({ kind, resource }) => kind === 'shared' || known.resources.has(resource))
    .map(({ path }) => path)
    .filter((path) => listings.some((listing) => !listing.has(path)));
}

/**
 * Certbot's hook must work even if no comparison has preceded it. A file of certbot that one node lacks is new. Certbot
 * also numbers its versions and keeps the earlier ones, so two links were equal if one leads to a version that both
 * nodes have, and the other to a later one.
 */
function certbotEntries(listings: Listings): readonly (readonly [string, string])[] {
  return [listings, [listings[1], listings[0]] as const].flatMap(([ahead, behind]) =>
    [...ahead.keys()]
      .filter((path) => path.includes('/letsencrypt/'))
      .filter((path) => !behind.has(path) || isRenewed([ahead, behind], path))
      .map((path) => [path, stateText(behind.get(path))] as const),
  );
}

function isRenewed([ahead, behind]: Listings, path: string): boolean {
  const [later = '', earlier = ''] = [ahead, behind].map((each) => linkChain(each, path)[1]);
  const [, name, number] = CERTBOT_VERSION.exec(later) ?? [];
  const [, earlierName, earlierNumber] = CERTBOT_VERSION.exec(earlier) ?? [];
  const isCommon =
    behind.has(earlier) && ahead.get(earlier)?.digest === behind.get(earlier)?.digest;
  return isCommon && name === earlierName && Number(number) > Number(earlierNumber);
}

function neverEntry(here: string, there: string): string {
  return NEVER + [here, there].sort().join();
}

/** `known` is the baseline before the comparison that has found the change, and `current` that after it. */
export function historyOf(known: Baseline, current: Baseline, change: FileChange): FileHistory {
  const entry = current.files.get(change.path) ?? MISSING;
  const [here, there] = [stateText(change.here), stateText(change.there)];
  if (entry === FORGOTTEN) return 'forgotten';
  if (entry.startsWith(NEVER))
    return known.files.get(change.path) === neverEntry(here, there) ? 'as-found' : 'never-equal';
  if (entry === there) return 'changed-here';
  return entry === here ? 'changed-there' : 'changed-on-both';
}

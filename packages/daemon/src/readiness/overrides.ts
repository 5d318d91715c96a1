/**
 * Records who put a node in standby or suspended the management of resources, and when. The CIB has no place for
 * this, so each daemon notes the author of the commit in which a setting appears, whichever tool made it.
 */
import {
  type Configuration,
  everyResource,
  mergeNvSets,
  type NvSet,
  parseBoolean,
  readCibVersion,
  type XmlElement,
} from '@holdfast/cib';
import type { OverrideRecord } from '@holdfast/ipc';
import { parseReport } from '@holdfast/ipc/reports';

type Setting = Pick<OverrideRecord, 'kind' | 'scope' | 'id'>;
type Author = Pick<OverrideRecord, 'by' | 'sinceMs'>;
type Committed = { readonly root: XmlElement; readonly configuration: Configuration };

const UNKNOWN: Author = { by: null, sinceMs: null };

export class OverrideRecorder {
  readonly #save: (text: string) => void;
  #root: XmlElement;
  #records: readonly OverrideRecord[];

  /** `saved` is the text that `save` was last given, possibly by an earlier daemon. */
  constructor(committed: Committed, saved: string, save: (text: string) => void) {
    const authors = parseAuthors(saved);
    this.#save = save;
    this.#root = committed.root;
    this.#records = settingsOf(committed.configuration).map((setting) => ({
      ...setting,
      ...(authors.get(keyOf(setting)) ?? UNKNOWN),
    }));
  }

  get records(): readonly OverrideRecord[] {
    return this.#records;
  }

  /** Call this after each input to the node. */
  update({ root, configuration }: Committed): void {
    if (root === this.#root) return;
    // If versions were skipped, any of them may have made the setting.
    const isNext = readCibVersion(root).epoch === readCibVersion(this.#root).epoch + 1;
    this.#root = root;
    const known = new Map(this.#records.map((each) => [keyOf(each), each]));
    const settings = settingsOf(configuration);
    if (settings.length === known.size && settings.every((each) => known.has(keyOf(each)))) return;
    const author = isNext ? authorOf(root) : UNKNOWN;
    this.#records = settings.map((each) => known.get(keyOf(each)) ?? { ...each, ...author });
    const entries = this.#records.map((each) => ({ ...each, key: keyOf(each) }));
    this.#save(`${JSON.stringify({ entries })}\n`);
  }
}

function parseAuthors(text: string): ReadonlyMap<string, Author> {
  const { entries = [] } = parseReport('overrides', text) ?? {};
  return new Map(entries.map(({ key, ...author }) => [key, author]));
}

function authorOf({ attributes }: XmlElement): Author {
  const sinceMs = Date.parse(attributes['cib-last-written'] ?? '');
  return { by: attributes['update-user'] ?? null, sinceMs: sinceMs >= 0 ? sinceMs : null };
}

function keyOf({ kind, scope, id }: Setting): string {
  return `${kind} ${scope} ${id}`;
}

function settingsOf({ properties, nodes, resources }: Configuration): readonly Setting[] {
  const settings: Setting[] = [];
  if (flagIn(properties, 'maintenance-mode') === true)
    settings.push({ kind: 'maintenance', scope: 'cluster', id: '' });
  for (const { name: id, attributes } of nodes)
    for (const kind of ['standby', 'maintenance'] as const)
      if (flagIn(attributes, kind) === true) settings.push({ kind, scope: 'node', id });
  for (const { id, meta } of everyResource(resources)) {
    if (flagIn(meta, 'maintenance') === true)
      settings.push({ kind: 'maintenance', scope: 'resource', id });
    if (flagIn(meta, 'is-managed') === false)
      settings.push({ kind: 'unmanaged', scope: 'resource', id });
  }
  return settings;
}

function flagIn(sets: readonly NvSet[], name: string): boolean | undefined {
  const isNamed = sets.some(({ pairs }) => pairs.some((pair) => pair.name === name));
  return isNamed ? parseBoolean(mergeNvSets(sets).get(name)) : undefined;
}

/** Selects and orders the objects for `show`, and formats them as commands or XML. */
import {
  childElements,
  everyElement,
  formatXml,
  maskCibSecrets,
  newXmlElement,
  sameXml,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { fail, ok, type Result } from '@holdfast/base';
import { showObject } from '../syntax/show.ts';
import {
  configurationOf,
  everyCrmObject,
  findCrmObject,
  findObjects,
  idsReferencedInDraft,
  cibSectionElements,
} from './cib-objects.ts';
import { isCrmResourceElement } from '../syntax/resource-elements.ts';
import { globMatcher } from './glob.ts';
import { suggestCrmObject } from './edit-objects.ts';

/** Object kinds in display order. Each kind precedes the kinds that depend on it. */
const ORDER: readonly string[] = [
  'node',
  'template',
  'primitive',
  'bundle',
  'group',
  'master',
  'clone',
  'tag',
  'rsc_location',
  'rsc_order',
  'rsc_colocation',
  'rsc_ticket',
  'fencing-topology',
  'cluster_property_set',
  'meta_attributes',
  'alert',
  'acl_role',
  'acl_target',
  'acl_group',
  'acl_user',
];

/** Aliases that `type:` accepts in addition to element names. */
const TYPE_NAMES: Readonly<Record<string, readonly string[]>> = {
  rsc_template: ['template'],
  location: ['rsc_location'],
  order: ['rsc_order'],
  colocation: ['rsc_colocation'],
  ms: ['master'],
  property: ['cluster_property_set'],
  fencing_topology: ['fencing-topology'],
  role: ['acl_role'],
  user: ['acl_user'],
};

type ShowRequest = {
  readonly before: XmlElement;
  readonly cib: XmlElement;
  /** If set, secrets are masked, including the parameters with these names. */
  readonly privateNames?: readonly string[] | undefined;
};

/** Returns the element's position in dependency order. Elements of a higher rank depend on those of a lower rank. */
export function rankOfCrmElement(name: string): number {
  const at = ORDER.indexOf(name);
  return at < 0 ? ORDER.length : at;
}

/** Returns all objects in display order. */
function sorted(cib: XmlElement): readonly XmlElement[] {
  const rank = (each: XmlElement): number => rankOfCrmElement(each.name);
  const isNamed = (each: XmlElement): boolean =>
    !/^(cluster_property_set|meta_attributes)$/.test(each.name);
  return [...everyCrmObject(cib)].sort((a, b) => {
    if (rank(a) !== rank(b)) return rank(a) - rank(b);
    if (!isNamed(a)) return 0;
    return labelOf(a) < labelOf(b) ? -1 : labelOf(a) > labelOf(b) ? 1 : 0;
  });
}

function labelOf(object: XmlElement): string {
  return object.attributes['uname'] ?? object.attributes['id'] ?? '';
}

/**
 * Returns the objects that match the selectors, evaluated from left to right (`type:primitive and web`). With no
 * selectors, returns all objects. Fails if a selector names an object that does not exist.
 */
export function selectCrmObjects(
  { before, cib }: ShowRequest,
  words: readonly string[],
): Result<readonly XmlElement[], string> {
  const all = sorted(cib);
  if (words.length === 0) return ok(all);
  let chosen: ReadonlySet<XmlElement> = new Set();
  let joint = 'or';
  for (const word of words) {
    if (/^(and|or)$/.test(word)) {
      joint = word;
      continue;
    }
    const found = selected(all, { before, cib }, word);
    if (found === undefined)
      return fail(`object ${word} does not exist.${suggestCrmObject(cib, word)}`);
    const kept = chosen;
    chosen = new Set(
      joint === 'and' ? found.filter((each) => kept.has(each)) : [...kept, ...found],
    );
    joint = 'or';
  }
  return ok(all.filter((each) => chosen.has(each)));
}

function selected(
  all: readonly XmlElement[],
  request: Pick<ShowRequest, 'before' | 'cib'>,
  word: string,
): readonly XmlElement[] | undefined {
  const { before, cib } = request;
  const [, kind = '', rest = ''] = /^(type|tag|related):(.+)$/.exec(word) ?? [];
  switch (kind === '' ? word : kind) {
    case 'changed':
      return all.filter((each) => {
        const old = findCrmObject(before, each.attributes['id'] ?? '');
        return old === undefined || !sameXml(old, each);
      });
    case 'type':
      return ofType(all, cib, rest);
    case 'tag':
      return tagged(all, cib, rest);
    case 'related':
      if (findCrmObject(cib, rest) === undefined) return nonEmpty(ofAgent(all, rest));
      return all.filter((each) => isRelated(each, rest));
    default:
      return nonEmpty(/[*?]/.test(word) ? matching(all, word) : findObjects(cib, word));
  }
}

function nonEmpty(objects: readonly XmlElement[]): readonly XmlElement[] | undefined {
  return objects.length === 0 ? undefined : objects;
}

function matching(all: readonly XmlElement[], glob: string): readonly XmlElement[] {
  const matches = globMatcher(glob);
  return all.filter((each) => matches(labelOf(each)));
}

/** Returns the primitives and templates whose agent is `agent`, given as a type or in full. */
function ofAgent(all: readonly XmlElement[], agent: string): readonly XmlElement[] {
  return all.filter(({ attributes: { class: standard, provider, type } }) => {
    if (standard === undefined) return false;
    return agent === type || agent === [standard, provider, type].filter(Boolean).join(':');
  });
}

function ofType(all: readonly XmlElement[], cib: XmlElement, type: string): readonly XmlElement[] {
  // Select by section, because both sections contain elements of the same name.
  if (type === 'rsc_defaults' || type === 'op_defaults') return cibSectionElements(cib, type);
  const names = Object.hasOwn(TYPE_NAMES, type) ? TYPE_NAMES[type] : undefined;
  return all.filter(({ name }) => (names ?? [type]).includes(name));
}

function tagged(
  all: readonly XmlElement[],
  cib: XmlElement,
  id: string,
): readonly XmlElement[] | undefined {
  const tag = cibSectionElements(cib, 'tags').find(({ attributes }) => attributes['id'] === id);
  if (tag === undefined) return undefined;
  const ids = childElements(tag).map(({ attributes }) => attributes['id']);
  return all.filter(({ attributes }) => ids.includes(attributes['id']));
}

/** Returns true if the object is `id`, contains it, or refers to it. */
function isRelated(object: XmlElement, id: string): boolean {
  if (object.name === 'primitive')
    return object.attributes['id'] === id || object.attributes['template'] === id;
  return [...everyElement(object)].some(
    ({ attributes }) =>
      ['id', 'rsc', 'with-rsc', 'first', 'then'].some((name) => attributes[name] === id) ||
      (attributes['devices'] ?? '').split(',').includes(id),
  );
}

export type CrmObjectsText = {
  readonly text: string;
  readonly objects: readonly XmlElement[];
  readonly isXml: boolean;
};

/** Separates the arguments `obscure:GLOB` of `show` from the selection, and returns the names that they match. */
export function takeObscuredNames(
  cib: XmlElement,
  words: readonly string[],
): { readonly names: readonly string[]; readonly selection: readonly string[] } {
  const globs = words.filter((word) => word.startsWith('obscure:'));
  const matchers = globs.map((word) => globMatcher(word.slice('obscure:'.length)));
  const names = (globs.length === 0 ? [] : [...everyElement(cib)])
    .flatMap(({ name, attributes }) => (name === 'nvpair' ? (attributes['name'] ?? []) : []))
    .filter((name) => matchers.some((matches) => matches(name)));
  return { names: [...new Set(names)], selection: words.filter((word) => !globs.includes(word)) };
}

/** Formats the objects chosen by `[xml] [selection]` as commands or as XML. */
export function showSelectedObjects(
  request: ShowRequest,
  words: readonly string[],
): Result<CrmObjectsText, string> {
  const isXml = words[0] === 'xml';
  const chosen = isXml ? words.slice(1) : words;
  const objects = selectCrmObjects(request, chosen);
  if (!objects.ok) return objects;
  const text = isXml
    ? showDraftXml(request, chosen.length === 0 ? undefined : objects.value)
    : showCrmObjects(request, objects.value);
  return ok({ text, objects: objects.value, isXml });
}

/** Formats the objects as commands, each ending in a newline. */
export function showCrmObjects(request: ShowRequest, objects: readonly XmlElement[]): string {
  return objectTexts(request, objects)
    .map((text) => `${text}\n`)
    .join('');
}

/** Returns one command per object. */
export function objectTexts(
  request: ShowRequest,
  objects: readonly XmlElement[],
): readonly string[] {
  const referenced = idsReferencedInDraft(request.cib);
  const opDefaults = new Set(cibSectionElements(request.cib, 'op_defaults'));
  return objects.map((object) => {
    const section = opDefaults.has(object) ? 'op_defaults' : 'rsc_defaults';
    return showObject(masked(object, request), { referenced, section });
  });
}

function masked(object: XmlElement, { privateNames }: ShowRequest): XmlElement {
  return privateNames === undefined ? object : maskCibSecrets(object, privateNames);
}

/** Formats the configuration as XML. If `objects` is given, only those objects and their parents are included. */
function showDraftXml(request: ShowRequest, objects: readonly XmlElement[] | undefined): string {
  const { cib } = request;
  const configuration = configurationOf(cib) ?? cib;
  const kept = objects === undefined ? configuration : keepOnly(configuration, new Set(objects));
  const root = newXmlElement('cib', {}, [masked(kept, request)]);
  return `<?xml version="1.0" ?>\n${formatXml(root)}`;
}

/** Sections that every configuration contains, even if they are empty. */
const CORE = /^(crm_config|nodes|resources|constraints)$/;

/** Returns the configuration reduced to the chosen objects and their parents. */
function keepOnly(configuration: XmlElement, chosen: ReadonlySet<XmlElement>): XmlElement {
  const holds = (each: XmlElement): boolean =>
    chosen.has(each) || childElements(each).filter(isCrmResourceElement).some(holds);
  const parts = childElements(configuration).map((part) =>
    chosen.has(part) ? part : withChildren(part, childElements(part).filter(holds)),
  );
  return withChildren(
    configuration,
    parts.filter(({ name, children }) => CORE.test(name) || children.length > 0),
  );
}

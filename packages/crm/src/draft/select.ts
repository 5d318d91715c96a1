/** What `show` shows: which objects, in which order, as commands or as XML. */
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
import { showCrmObject } from '../language/show.ts';
import {
  configurationOf,
  everyCrmObject,
  findCrmObject,
  findCrmObjects,
  idsReferencedInDraft,
  cibSectionElements,
} from './cib-objects.ts';
import { isCrmResourceElement } from '../language/resource-elements.ts';
import { suggestCrmObject } from './rework.ts';

/** Kinds in the order they are shown; what is needed stands before what needs it. */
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

/** What `type:` accepts beside the element's own name. */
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

/** Elements of a lower rank are needed by those of a higher one. */
export function rankOfCrmElement(name: string): number {
  const at = ORDER.indexOf(name);
  return at < 0 ? ORDER.length : at;
}

/** All objects, in the order they are shown. */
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

/** The chosen objects, from left to right (`type:primitive and web`); all where nothing is said. The fault names what does not exist. */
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
      if (findCrmObject(cib, rest) === undefined) return undefined;
      return all.filter((each) => isRelated(each, rest));
    default: {
      const objects = findCrmObjects(cib, word);
      return objects.length === 0 ? undefined : objects;
    }
  }
}

function ofType(all: readonly XmlElement[], cib: XmlElement, type: string): readonly XmlElement[] {
  // Both hold elements of the same name.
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

/** The object itself, what holds it, and everything that names it. */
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

/** `[xml] [selection]`: the chosen objects as commands or as XML. */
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

/** Objects as commands, one after another, each ending in a newline. */
export function showCrmObjects(request: ShowRequest, objects: readonly XmlElement[]): string {
  return crmObjectTexts(request, objects)
    .map((text) => `${text}\n`)
    .join('');
}

/** Each object as a command. */
export function crmObjectTexts(
  request: ShowRequest,
  objects: readonly XmlElement[],
): readonly string[] {
  const referenced = idsReferencedInDraft(request.cib);
  const opDefaults = new Set(cibSectionElements(request.cib, 'op_defaults'));
  return objects.map((object) => {
    const section = opDefaults.has(object) ? 'op_defaults' : 'rsc_defaults';
    return showCrmObject(masked(object, request), { referenced, section });
  });
}

function masked(object: XmlElement, { privateNames }: ShowRequest): XmlElement {
  return privateNames === undefined ? object : maskCibSecrets(object, privateNames);
}

/** The configuration as XML; with a choice, only the chosen objects (and what holds them). */
function showDraftXml(request: ShowRequest, objects: readonly XmlElement[] | undefined): string {
  const { cib } = request;
  const configuration = configurationOf(cib) ?? cib;
  const kept = objects === undefined ? configuration : keepOnly(configuration, new Set(objects));
  const root = newXmlElement('cib', {}, [masked(kept, request)]);
  return `<?xml version="1.0" ?>\n${formatXml(root)}`;
}

/** Sections that stand in every configuration, empty or not. */
const CORE = /^(crm_config|nodes|resources|constraints)$/;

/** The configuration with nothing in it but these objects, and what holds them. */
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

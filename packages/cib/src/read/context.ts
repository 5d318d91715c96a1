/** The context shared by all readers: an index of the document's IDs, and the list of errors. */
import { parseScore, type Score, ZERO_SCORE } from '@holdfast/base';
import type { CibFault } from '../fault.ts';
import { parseBoolean, parseRole, parseCibScore, type Role } from '../model/literals.ts';
import { childElements, everyElement } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

export type ReadContext = {
  /**
   * Elements keyed by name and ID (see `keyOf`). The value is undefined for a duplicate key, so that no reference
   * resolves to it.
   */
  readonly byKey: ReadonlyMap<string, XmlElement | undefined>;
  readonly faults: CibFault[];
  /** The number of references to other elements that have been followed so far. */
  references: number;
  readonly timeZone?: string;
};

/** Maximum length of a chain of references. A longer chain is treated as a cycle. */
const REFERENCE_DEPTH_MAX = 16;

/** Elements whose `id` refers to another element instead of identifying the element itself. */
const REFERRING: ReadonlySet<string> = new Set(['resource_ref', 'obj_ref', 'role', 'role_ref']);

/** Elements whose `id` comes from another namespace. For example, a remote node has the same name as its resource. */
const NAMED_ELSEWHERE: ReadonlySet<string> = new Set(['node', 'acl_target']);

function keyOf(name: string, id: string): string {
  return `${name} ${id}`;
}

/**
 * Returns the key that must be unique in the configuration: the ID, qualified with the element name for separate
 * namespaces. Returns undefined for a reference.
 */
export function uniqueCibId({ name, attributes }: XmlElement): string | undefined {
  const { id } = attributes;
  if (id === undefined || REFERRING.has(name)) return undefined;
  return NAMED_ELSEWHERE.has(name) ? keyOf(name, id) : id;
}

type NamedElement = {
  readonly own: string;
  readonly key: string;
  readonly element: XmlElement;
};

const namedByObject = new WeakMap<XmlElement, readonly NamedElement[]>();

/**
 * Returns every element that has its own ID. Results are cached per object, because a small change leaves most of the
 * configuration intact.
 */
function namedElements(configuration: XmlElement): readonly NamedElement[] {
  const sections = childElements(configuration);
  return [
    ...nameOf(configuration),
    ...sections.flatMap((section) => [
      ...nameOf(section),
      ...childElements(section).flatMap((object) => {
        const named = namedByObject.get(object) ?? [...everyElement(object)].flatMap(nameOf);
        namedByObject.set(object, named);
        return named;
      }),
    ]),
  ];
}

function nameOf(element: XmlElement): readonly NamedElement[] {
  const own = uniqueCibId(element);
  if (own === undefined) return [];
  return [{ own, key: keyOf(element.name, element.attributes['id'] ?? ''), element }];
}

/**
 * Creates a read context. IDs must be unique across all element types, and a reference resolves only if its target is
 * unique (A1.2).
 */
export function newReadContext(configuration: XmlElement): ReadContext {
  const ids = new Set<string>();
  const byKey = new Map<string, XmlElement | undefined>();
  const faults: CibFault[] = [];
  for (const { own, key, element } of namedElements(configuration)) {
    if (ids.has(own))
      faults.push(attributeFault(element, 'id', 'is used twice; every id must be unique'));
    ids.add(own);
    byKey.set(key, byKey.has(key) ? undefined : element);
  }
  return { byKey, faults, references: 0 };
}

/**
 * Wraps a reader with a cache. An element is cached only if it has no references and no errors, because the result is
 * then the same for every document that contains it.
 */
export function readOnce<Value extends object>(
  known: WeakMap<XmlElement, Value>,
  read: (context: ReadContext, element: XmlElement) => Value | undefined,
): typeof read {
  return (context, element) => {
    const before = known.get(element);
    if (before !== undefined) return before;
    const { references, faults } = context;
    const { length } = faults;
    const value = read(context, element);
    const isAlone = context.references === references && faults.length === length;
    if (isAlone && value !== undefined) known.set(element, value);
    return value;
  };
}

/** Returns the element with this name and ID, or undefined unless there is exactly one. */
export function findUniqueElement(
  context: ReadContext,
  name: string,
  id: string,
): XmlElement | undefined {
  context.references += 1;
  return context.byKey.get(keyOf(name, id));
}

export function attributeFault(
  element: XmlElement,
  attribute: string,
  what: string,
  severity: CibFault['severity'] = 'error',
): CibFault {
  return {
    severity,
    element: element.attributes['id'] ?? `<${element.name}>`,
    attribute,
    value: element.attributes[attribute] ?? '',
    what,
  };
}

/**
 * Returns the target of the element's `id-ref`, or the element itself if it has none. If the reference cannot be
 * resolved, records an error and returns undefined.
 */
export function resolveIdRef(context: ReadContext, element: XmlElement): XmlElement | undefined {
  let current = element;
  for (let depth = 0; depth < REFERENCE_DEPTH_MAX; depth += 1) {
    const reference = current.attributes['id-ref'];
    if (reference === undefined) return current;
    const found = findUniqueElement(context, element.name, reference);
    if (found === undefined) {
      const what = `must refer to exactly one <${element.name}>`;
      context.faults.push(attributeFault(element, 'id-ref', what));
      return undefined;
    }
    current = found;
  }
  context.faults.push(attributeFault(element, 'id-ref', 'the reference is circular'));
  return undefined;
}

/**
 * Returns the score in `attribute`, or `fallback` if it is absent. An invalid score is recorded as an error, and
 * yields undefined if it cannot be parsed at all.
 */
export function readScoreAttribute(
  context: ReadContext,
  element: XmlElement,
  attribute: string,
  fallback: Score = ZERO_SCORE,
): Score | undefined {
  const text = element.attributes[attribute];
  if (text === undefined) return fallback;
  const read = parseCibScore(text);
  if (read === undefined || !parseScore(text).ok) {
    context.faults.push(
      attributeFault(element, attribute, 'expected a number, INFINITY or -INFINITY'),
    );
  }
  return read;
}

/**
 * Returns the role in `attribute`, or `any` if it is absent. For an invalid role, records an error and returns
 * undefined.
 */
export function readRoleAttribute(
  context: ReadContext,
  element: XmlElement,
  attribute: string,
): Role | 'any' | undefined {
  const text = element.attributes[attribute];
  if (text === undefined) return 'any';
  const role = parseRole(text);
  if (role === undefined) {
    const what = 'expected Started, Stopped, Promoted or Unpromoted';
    context.faults.push(attributeFault(element, attribute, what));
  }
  return role;
}

/** Returns the value of `attribute` as written, and records an error if it is not one of `words`. */
export function readWordAttribute(
  context: ReadContext,
  element: XmlElement,
  attribute: string,
  words: readonly string[],
): string | undefined {
  const text = element.attributes[attribute];
  if (text !== undefined && !words.includes(text)) {
    context.faults.push(attributeFault(element, attribute, `expected one of ${words.join(', ')}`));
  }
  return text;
}

export function readBooleanAttribute(
  context: ReadContext,
  element: XmlElement,
  attribute: string,
): boolean | undefined {
  const text = element.attributes[attribute];
  const read = parseBoolean(text);
  if (text !== undefined && read === undefined) {
    context.faults.push(attributeFault(element, attribute, 'expected true or false'));
  }
  return read;
}

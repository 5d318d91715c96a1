/** What every reader needs: the document's ids, and where to say what is wrong. */
import { parseScore, type Score, ZERO_SCORE } from '@holdfast/base';
import type { CibFault } from './fault.ts';
import { parseBoolean, parseRole, parseCibScore, type Role } from './literals.ts';
import { childElements, everyElement } from './xml-walk.ts';
import type { XmlElement } from './xml.ts';

export type CibReadContext = {
  /** Elements by name and id (see `keyOf`); undefined where two share both: no reference finds it. */
  readonly byKey: ReadonlyMap<string, XmlElement | undefined>;
  readonly faults: CibFault[];
  /** How many references to other elements were followed so far. */
  references: number;
};

/** References that lead to references; deeper is a circle. */
const REFERENCE_DEPTH_MAX = 16;

/** Elements whose `id` is a reference to another element, not a name of their own. */
const REFERRING: ReadonlySet<string> = new Set(['resource_ref', 'obj_ref', 'role', 'role_ref']);

/** Elements whose `id` is a name from elsewhere: a remote node is called like its resource. */
const NAMED_ELSEWHERE: ReadonlySet<string> = new Set(['node', 'acl_target']);

function keyOf(name: string, id: string): string {
  return `${name} ${id}`;
}

/** What no other element of the configuration may have: its id, or kind and name; undefined for a reference. */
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

/** Every element that has an id of its own. After a small change most of a configuration is the same. */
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

/** Every id must be used once, whatever the element; a reference finds an element only alone (A1.2). */
export function newCibReadContext(configuration: XmlElement): CibReadContext {
  const ids = new Set<string>();
  const byKey = new Map<string, XmlElement | undefined>();
  const faults: CibFault[] = [];
  for (const { own, key, element } of namedElements(configuration)) {
    if (ids.has(own))
      faults.push(cibAttributeFault(element, 'id', 'is used twice; every id must be unique'));
    ids.add(own);
    byKey.set(key, byKey.has(key) ? undefined : element);
  }
  return { byKey, faults, references: 0 };
}

/**
 * Reads an element, or knows it: one that refers to no other and has no fault is read alike in every document
 * that has it.
 */
export function readOnce<Value extends object>(
  known: WeakMap<XmlElement, Value>,
  read: (context: CibReadContext, element: XmlElement) => Value | undefined,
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

/** The one element of this name and id; undefined for none, and for several. */
export function findUniqueElement(
  context: CibReadContext,
  name: string,
  id: string,
): XmlElement | undefined {
  context.references += 1;
  return context.byKey.get(keyOf(name, id));
}

export function cibAttributeFault(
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

/** The element itself, or the one its `id-ref` leads to; undefined (and a fault) where it leads nowhere. */
export function resolveIdRef(context: CibReadContext, element: XmlElement): XmlElement | undefined {
  let current = element;
  for (let depth = 0; depth < REFERENCE_DEPTH_MAX; depth += 1) {
    const reference = current.attributes['id-ref'];
    if (reference === undefined) return current;
    const found = findUniqueElement(context, element.name, reference);
    if (found === undefined) {
      const what = `must refer to exactly one <${element.name}>`;
      context.faults.push(cibAttributeFault(element, 'id-ref', what));
      return undefined;
    }
    current = found;
  }
  context.faults.push(cibAttributeFault(element, 'id-ref', 'the reference is circular'));
  return undefined;
}

/** The score in `attribute`, `fallback` where there is none; undefined, and a fault, where it is no score. */
export function readScoreAttribute(
  context: CibReadContext,
  element: XmlElement,
  attribute: string,
  fallback: Score = ZERO_SCORE,
): Score | undefined {
  const text = element.attributes[attribute];
  if (text === undefined) return fallback;
  const read = parseCibScore(text);
  if (read === undefined || !parseScore(text).ok) {
    context.faults.push(
      cibAttributeFault(element, attribute, 'expected a number, INFINITY or -INFINITY'),
    );
  }
  return read;
}

/** The role in `attribute`; undefined, and a fault, where it is none. No attribute: `any`. */
export function readRoleAttribute(
  context: CibReadContext,
  element: XmlElement,
  attribute: string,
): Role | 'any' | undefined {
  const text = element.attributes[attribute];
  if (text === undefined) return 'any';
  const role = parseRole(text);
  if (role === undefined) {
    const what = 'expected Started, Stopped, Promoted or Unpromoted';
    context.faults.push(cibAttributeFault(element, attribute, what));
  }
  return role;
}

/** The word in `attribute`, which stays as it is written; a fault where it is none of `words`. */
export function readCibWordAttribute(
  context: CibReadContext,
  element: XmlElement,
  attribute: string,
  words: readonly string[],
): string | undefined {
  const text = element.attributes[attribute];
  if (text !== undefined && !words.includes(text)) {
    context.faults.push(
      cibAttributeFault(element, attribute, `expected one of ${words.join(', ')}`),
    );
  }
  return text;
}

export function readBooleanAttribute(
  context: CibReadContext,
  element: XmlElement,
  attribute: string,
): boolean | undefined {
  const text = element.attributes[attribute];
  const read = parseBoolean(text);
  if (text !== undefined && read === undefined) {
    context.faults.push(cibAttributeFault(element, attribute, 'expected true or false'));
  }
  return read;
}

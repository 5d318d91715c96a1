/**
 * Reorders the parts of a CIB wherever their order has no meaning.
 *
 * Order is irrelevant for:
 * - attributes;
 * - the sections of `<cib>`, `<configuration>` and a node's state;
 * - `<node>` elements, which are kept sorted by name;
 * - pairs in a set, operations of a resource, and tags, unless two have the same name (the first wins);
 * - the histories on a node, unless there is a clone, a bundle or a removed resource (instances are numbered, and
 *   removed resources are listed, in the order encountered).
 *
 * Order matters, and is preserved, for:
 * - resources, which are assigned in that order, and the members of a group;
 * - constraints, which are read and applied in that order;
 * - sets of pairs (the later one wins if their scores are equal);
 * - the members of resource sets and tags;
 * - the conditions of a rule, which are evaluated in sequence;
 * - node states (histories are read in that order, which determines instance numbers and the order of a resource's
 *   nodes);
 * - the entries of one history (the order decides which is older if nothing else does).
 */
import type { Prng } from '@holdfast/base';
import type { XmlElement, XmlNode } from '@holdfast/cib';

const UNORDERED: ReadonlySet<string> = new Set(['cib', 'configuration', 'node_state', 'tags']);
/** For each element, the key that must be unique among its children for them to be shuffled. */
const UNLESS_TWICE: ReadonlyMap<string, (child: XmlElement) => string> = new Map([
  ['nodes', ({ attributes }) => (attributes['uname'] ?? '').toLowerCase()],
  ['instance_attributes', nameOf],
  ['meta_attributes', nameOf],
  ['utilization', nameOf],
  ['cluster_property_set', nameOf],
  ['operations', nameOf],
]);

function nameOf({ attributes }: XmlElement): string {
  return attributes['name'] ?? attributes['id-ref'] ?? '';
}

/** Returns the same tree in a random order determined by `chance`. */
export function shuffle(root: XmlElement, chance: Prng): XmlElement {
  const isCounted = mayNumber(root);
  const within = (element: XmlElement): XmlElement => {
    const children = element.children.map((child) =>
      child.kind === 'element' ? within(child) : child,
    );
    const attributes = Object.fromEntries(mixed(Object.entries(element.attributes), chance));
    const isFree = isUnordered(element, isCounted);
    return { ...element, attributes, children: isFree ? mixed(children, chance) : children };
  };
  return within(root);
}

function isUnordered({ name, children }: XmlElement, isCounted: boolean): boolean {
  if (UNORDERED.has(name)) return true;
  if (name === 'lrm_resources') return !isCounted;
  const nameIn = UNLESS_TWICE.get(name);
  if (nameIn === undefined) return false;
  const names = elementsOf(children).map(nameIn);
  return new Set(names).size === names.length;
}

/** Returns true if the CIB has clone instances, or resources that appear only in a history. */
function mayNumber(root: XmlElement): boolean {
  const all = everyBelow(root);
  const known = new Set(
    all.filter(({ name }) => name === 'primitive').map(({ attributes }) => attributes['id']),
  );
  return all.some(
    ({ name, attributes }) =>
      ['clone', 'master', 'bundle'].includes(name) ||
      (name === 'lrm_resource' && !known.has(attributes['id'])),
  );
}

function elementsOf(children: readonly XmlNode[]): readonly XmlElement[] {
  return children.filter((child) => child.kind === 'element');
}

function everyBelow(element: XmlElement): readonly XmlElement[] {
  return [element, ...elementsOf(element.children).flatMap(everyBelow)];
}

function mixed<T>(items: readonly T[], chance: Prng): T[] {
  const result = [...items];
  for (let last = result.length - 1; last > 0; last -= 1) {
    const other = chance.below(last + 1);
    const [a, b] = [result[last], result[other]];
    if (a !== undefined && b !== undefined) [result[last], result[other]] = [b, a];
  }
  return result;
}

/** Rewrites a constraint whose resource sets have shrunk to two resources in the form without sets. */
import { childElements, newXmlElement, parseBoolean, type XmlElement } from '@holdfast/cib';

type Side = { readonly id: string; readonly qualifier: string | undefined };

const FORMS = {
  rsc_colocation: { qualifier: 'role', names: ['rsc', 'with-rsc'] },
  rsc_order: { qualifier: 'action', names: ['first', 'then'] },
} as const;

/** Returns the constraint unchanged if the plain form would have a different meaning. */
export function plainConstraint(constraint: XmlElement): XmlElement {
  const { name, attributes, children } = constraint;
  if (name !== 'rsc_colocation' && name !== 'rsc_order') return constraint;
  const { qualifier, names } = FORMS[name];
  const sets = childElements(constraint, 'resource_set');
  const sides = sets.flatMap((set) =>
    childElements(set).map((each): Side => ({
      id: each.attributes['id'] ?? '',
      qualifier: set.attributes[qualifier],
    })),
  );
  if (sides.length !== 2 || !sets.every((set) => isPlain(set, qualifier))) return constraint;
  // Within one colocation set, each resource depends on the one before it.
  const ordered = name === 'rsc_colocation' && sets.length === 1 ? sides.toReversed() : sides;
  const plain: Record<string, string> = { ...attributes };
  for (const [index, side] of ordered.entries()) {
    const attribute = names[index] ?? '';
    plain[attribute] = side.id;
    if (side.qualifier !== undefined) plain[`${attribute}-${qualifier}`] = side.qualifier;
  }
  const rest = children.filter((child) => child.kind !== 'element' || !sets.includes(child));
  return newXmlElement(name, withThenAction(plain), rest);
}

/** The action of a set defaults to "start", but "then-action" defaults to "first-action". */
function withThenAction(plain: XmlElement['attributes']): XmlElement['attributes'] {
  const { 'first-action': first = 'start', 'then-action': then = 'start' } = plain;
  return first === 'start' ? plain : { ...plain, 'then-action': then };
}

function isPlain(set: XmlElement, qualifier: string): boolean {
  const { sequential, 'require-all': requireAll } = set.attributes;
  const known = ['id', 'sequential', 'require-all', qualifier];
  return (
    Object.keys(set.attributes).every((each) => known.includes(each)) &&
    parseBoolean(requireAll) !== false &&
    (parseBoolean(sequential) !== false || childElements(set).length === 1)
  );
}

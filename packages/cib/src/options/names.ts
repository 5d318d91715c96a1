/** Treats an option's old and new names as one setting. */
import { LEGACY_PROPERTY_NAMES } from '../read/legacy.ts';
import type { CibOption } from './option.ts';
import { CLUSTER_PROPERTIES, META_ATTRIBUTES } from './table.ts';
import { childElements, withAttributes, withChildren } from '../xml/walk.ts';
import type { XmlElement, XmlNode } from '../xml/xml.ts';

type Synonyms = ReadonlyMap<string, readonly string[]>;

function synonymsOf(table: readonly CibOption[], legacy: ReadonlyMap<string, string>): Synonyms {
  const groups = table.map(({ spellings }) =>
    spellings.flatMap((name) => [
      name,
      ...[...legacy].filter(([, current]) => current === name).map(([old]) => old),
    ]),
  );
  return new Map(groups.flatMap((names) => names.map((name) => [name, names] as const)));
}

const SYNONYMS: ReadonlyMap<string, Synonyms> = new Map([
  ['cluster_property_set', synonymsOf(CLUSTER_PROPERTIES, LEGACY_PROPERTY_NAMES)],
  ['meta_attributes', synonymsOf(META_ATTRIBUTES, new Map())],
]);

/** Returns all names of the option `name` in sets of type `setTag`, in order of precedence. */
export function optionNames(setTag: string, name: string): readonly string[] {
  const [, fenceAction] = /^(pcmk_.+)_(?:cmd|action)$/.exec(name) ?? [];
  if (setTag === 'instance_attributes' && fenceAction !== undefined)
    return [`${fenceAction}_action`, `${fenceAction}_cmd`];
  return SYNONYMS.get(setTag)?.get(name) ?? [name];
}

/** Returns the items that set the option `name`, using whichever of its names takes precedence. */
export function effectiveOptionItems<Item>(
  items: readonly Item[],
  { setTag, name }: { readonly setTag: string; readonly name: string },
  nameOf: (item: Item) => string | undefined,
): readonly Item[] {
  for (const each of optionNames(setTag, name)) {
    const found = items.filter((item) => nameOf(item) === each);
    if (found.length > 0) return found;
  }
  return [];
}

/**
 * Renames the option to `name` in all sets directly below `parent`, so that a value written under that name cannot be
 * overridden by an alias. If a set has the option under several names, the pair that takes precedence is kept.
 */
export function unifyOptionName(parent: XmlElement, setTag: string, name: string): XmlElement {
  const others = optionNames(setTag, name).filter((each) => each !== name);
  const hasOtherName = (node: XmlNode): boolean =>
    node.kind === 'element' && node.name === 'nvpair' && others.includes(nameOf(node) ?? '');
  const isAffected = (node: XmlNode): node is XmlElement =>
    node.kind === 'element' && node.name === setTag && node.children.some(hasOtherName);
  if (others.length === 0 || !parent.children.some(isAffected)) return parent;
  const unify = (set: XmlElement): XmlElement => {
    const [kept] = effectiveOptionItems(childElements(set, 'nvpair'), { setTag, name }, nameOf);
    const children = set.children.flatMap((child): readonly XmlNode[] => {
      if (child.kind !== 'element') return [child];
      if (child === kept) return [withAttributes(child, { name })];
      return hasOtherName(child) || nameOf(child) === name ? [] : [child];
    });
    return withChildren(set, children);
  };
  return withChildren(
    parent,
    parent.children.map((child) => (isAffected(child) ? unify(child) : child)),
  );
}

function nameOf({ attributes }: XmlElement): string | undefined {
  return attributes['name'];
}

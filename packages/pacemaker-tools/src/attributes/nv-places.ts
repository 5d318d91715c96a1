/** Locates and edits name-value pairs in each section of a CIB. */
import {
  childElements,
  cibElementId,
  everyElement,
  expandCibIncrement,
  newXmlElement,
  replaceChild,
  unifyOptionName,
  withAttributes,
  withChildren,
  type XmlElement,
  type XmlNode,
} from '@holdfast/cib';
import type { KnownNode } from '../nodes.ts';

export type CrmAttributeSection =
  | 'crm_config'
  | 'rsc_defaults'
  | 'op_defaults'
  | 'nodes'
  | 'status';

/** The element path to the parent of the attribute sets, and the set to which new pairs are added. */
export type CrmAttributePlace = {
  readonly path: readonly { readonly tag: string; readonly attributes: XmlElement['attributes'] }[];
  readonly setTag: string;
  readonly setId: string;
  /** Whether the set was specified explicitly, in which case only that set is searched. */
  readonly isSetGiven: boolean;
};

type Where = {
  readonly section: CrmAttributeSection;
  readonly node: KnownNode | undefined;
  readonly isUtilization: boolean;
  readonly set: string | undefined;
};

const step = (
  tag: string,
  attributes: XmlElement['attributes'] = {},
): CrmAttributePlace['path'][number] => ({
  tag,
  attributes,
});

/** Returns the location of the attributes for a section and node (C5.1, C5.6.6). */
export function crmAttributePlace({ section, node, isUtilization, set }: Where): CrmAttributePlace {
  const id = node?.id ?? '';
  const isSetGiven = set !== undefined;
  const utilization = isUtilization ? '-utilization' : '';
  const setTag = isUtilization ? 'utilization' : 'instance_attributes';
  switch (section) {
    case 'crm_config': {
      const path = [step('configuration'), step(section)];
      return {
        path,
        setTag: 'cluster_property_set',
        setId: set ?? 'cib-bootstrap-options',
        isSetGiven,
      };
    }
    case 'rsc_defaults':
    case 'op_defaults': {
      const path = [step('configuration'), step(section)];
      return { path, setTag: 'meta_attributes', setId: set ?? `${section}-options`, isSetGiven };
    }
    case 'nodes': {
      const path = [step('configuration'), step(section), step('node', { id })];
      return { path, setTag, setId: set ?? `nodes-${id}${utilization}`, isSetGiven };
    }
    case 'status': {
      const path = [
        step(section),
        step('node_state', { id }),
        step('transient_attributes', { id }),
      ];
      return { path, setTag, setId: set ?? `status-${id}${utilization}`, isSetGiven };
    }
  }
}

export type CrmAttributePair = {
  readonly id: string;
  readonly name: string;
  readonly value: string;
  readonly setId: string;
};

export function findCrmAttributePairs(
  root: XmlElement,
  place: CrmAttributePlace,
  isWanted: (pair: { readonly id: string; readonly name: string }) => boolean,
): readonly CrmAttributePair[] {
  let parent: XmlElement | undefined = root;
  for (const { tag, attributes } of place.path)
    parent = parent && childElements(parent, tag).find((each) => fits(each, attributes));
  const sets = parent === undefined ? [] : childElements(parent, place.setTag);
  return sets
    .filter((set) => !place.isSetGiven || set.attributes['id'] === place.setId)
    .flatMap((set) =>
      [...everyElement(set)]
        .filter((each) => each.name === 'nvpair')
        .map(({ attributes: { id = '', name = '', value = '' } }) => {
          return { id, name, value, setId: set.attributes['id'] ?? '' };
        }),
    )
    .filter(isWanted);
}

/** Renames the option to `name` in all sets at `place`. See `unifyOptionName`. */
export function unifyCrmAttributeName(
  root: XmlElement,
  place: CrmAttributePlace,
  name: string,
): XmlElement {
  const [next, ...path] = place.path;
  if (next === undefined) return unifyOptionName(root, place.setTag, name);
  const found = childElements(root, next.tag).find((each) => fits(each, next.attributes));
  if (found === undefined) return root;
  const unified = unifyCrmAttributeName(found, { ...place, path }, name);
  return unified === found ? root : replaceChild(root, found, unified);
}

function fits(element: XmlElement, attributes: XmlElement['attributes']): boolean {
  return Object.entries(attributes).every(([name, value]) => element.attributes[name] === value);
}

/** Returns `root` with a new pair in the set at `place`. Missing elements along the path are created. */
export function addCrmAttributePair(
  root: XmlElement,
  place: CrmAttributePlace,
  {
    id,
    name,
    value,
  }: { readonly id: string | undefined; readonly name: string; readonly value: string },
): XmlElement {
  const pairId = id ?? cibElementId(`${place.setId}-${name}`);
  const pair = newXmlElement('nvpair', {
    id: pairId,
    name,
    value: expandCibIncrement('value', value, undefined),
  });
  const set = { tag: place.setTag, attributes: { id: place.setId } };
  const add = (parent: XmlElement, path: CrmAttributePlace['path']): XmlElement => {
    const [next, ...rest] = path;
    if (next === undefined) return withChildren(parent, [...parent.children, pair]);
    const found = childElements(parent, next.tag).find((each) => fits(each, next.attributes));
    if (found === undefined) {
      const made = add(newXmlElement(next.tag, next.attributes), rest);
      return withChildren(parent, [...parent.children, made]);
    }
    const children = parent.children.map((each) => (each === found ? add(found, rest) : each));
    return withChildren(parent, children);
  };
  return add(root, [...place.path, set]);
}

/** Returns `root` with these pairs set to `value`, or removed if `value` is null. Evaluates `value++`. */
export function changeCrmAttributePairs(
  root: XmlElement,
  pairs: readonly CrmAttributePair[],
  value: string | null,
): XmlElement {
  const ids = new Set(pairs.map(({ id }) => id));
  const isMeant = (element: XmlElement): boolean =>
    element.name === 'nvpair' && ids.has(element.attributes['id'] ?? '');
  const change = (element: XmlElement): XmlElement =>
    withChildren(
      element,
      element.children.flatMap((child): readonly XmlNode[] => {
        if (child.kind !== 'element') return [child];
        if (!isMeant(child)) return [child.children.length === 0 ? child : change(child)];
        if (value === null) return [];
        const expanded = expandCibIncrement('value', value, child.attributes['value']);
        return [withAttributes(child, { value: expanded })];
      }),
    );
  return change(root);
}

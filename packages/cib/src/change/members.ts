/** Makes a meta-attribute of a group, clone or bundle apply to its members. */
import { optionNames } from '../options/names.ts';
import { childElements, everyElement, newXmlElement, withChildren } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';
import { cibElementId } from './element-id.ts';

type Pair = { readonly name: string; readonly value: string | null };

const META = 'meta_attributes';

/**
 * Removes the members' own values of a meta-attribute, at any depth, so that they inherit `pair` from `resource`. A
 * template or a referenced set also serves other resources, so a different value in it is overridden instead.
 */
export function inheritMetaAttribute(
  cib: XmlElement,
  resource: XmlElement,
  pair: Pair,
): XmlElement {
  const children = resource.children.map((child) =>
    child.kind === 'element' && (child.name === 'primitive' || child.name === 'group')
      ? inheritMetaAttribute(
          cib,
          overrideShared(cib, dropNvPair(child, META, pair.name), pair),
          pair,
        )
      : child,
  );
  return withChildren(resource, children);
}

function overrideShared(cib: XmlElement, member: XmlElement, { name, value }: Pair): XmlElement {
  const references = [
    member.attributes['template'],
    ...childElements(member, META).map(({ attributes }) => attributes['id-ref']),
  ].filter((id) => id !== undefined);
  if (value === null || references.length === 0) return member;
  const names = optionNames(META, name);
  const isDifferent = [...everyElement(cib)]
    .filter(({ attributes: { id = '' } }) => references.includes(id))
    .flatMap((each) => (each.name === META ? [each] : childElements(each, META)))
    .flatMap((set) => childElements(set, 'nvpair'))
    .some(
      ({ attributes }) => names.includes(attributes['name'] ?? '') && attributes['value'] !== value,
    );
  if (!isDifferent) return member;
  const id = cibElementId(`${member.attributes['id'] ?? ''}-inherited-${name}`);
  const nvpair = newXmlElement('nvpair', { id: `${id}-value`, name, value });
  return withChildren(member, [...member.children, newXmlElement(META, { id }, [nvpair])]);
}

/** Removes a name-value pair, and also removes its set if the set becomes empty. */
export function dropNvPair(resource: XmlElement, tag: string, name: string): XmlElement {
  const names = optionNames(tag, name);
  return withChildren(
    resource,
    resource.children.flatMap((child) => {
      if (child.kind !== 'element' || child.name !== tag) return [child];
      const rest = child.children.filter(
        (pair) =>
          !(
            pair.kind === 'element' &&
            pair.name === 'nvpair' &&
            names.includes(pair.attributes['name'] ?? '')
          ),
      );
      if (rest.length === child.children.length) return [child];
      return rest.length === 0 ? [] : [withChildren(child, rest)];
    }),
  );
}

/** Generates random ACL rules for the user ann. */
import * as fc from 'fast-check';
import { changeChild, newXmlElement, withChildren, type XmlElement } from '@holdfast/cib';

export const ANN = { name: 'ann', groups: [] };

const selector = fc.oneof(
  fc
    .constantFrom('/cib', '//a', "//b[@id='i1']", '//resources', '//*[@x]', '//a/b')
    .map((xpath) => ({ xpath })),
  fc.constantFrom('i1', 'i2', 'i3').map((reference) => ({ reference })),
  fc
    .tuple(fc.constantFrom('a', 'b', 'nodes'), fc.constantFrom(undefined, 'x'))
    .map(([type, attribute]) => ({
      'object-type': type,
      ...(attribute === undefined ? {} : { attribute }),
    })),
);

export const drawnAclRules = fc
  .array(fc.tuple(selector, fc.constantFrom('read', 'write', 'deny')), {
    minLength: 1,
    maxLength: 4,
  })
  .map((drawn) =>
    drawn.map(([selects, kind], index) =>
      newXmlElement('acl_permission', { id: `p${index}`, kind, ...selects }),
    ),
  );

/** Returns the generated CIB with unique IDs, ACLs enabled, and the given rules for ann. */
export function withAclRules(drawn: XmlElement, permissions: readonly XmlElement[]): XmlElement {
  const option = { id: 'o1', name: 'enable-acl', value: 'true' };
  const options = newXmlElement('cluster_property_set', { id: 'o' }, [
    newXmlElement('nvpair', option),
  ]);
  const acls = newXmlElement('acls', {}, [
    newXmlElement('acl_target', { id: 'ann' }, [newXmlElement('role', { id: 'r' })]),
    newXmlElement('acl_role', { id: 'r' }, permissions),
  ]);
  return changeChild(withUniqueIds(drawn, new Set()), 'configuration', (configuration) => {
    const changed = changeChild(configuration, 'crm_config', (section) =>
      withChildren(section, [...section.children, options]),
    );
    return withChildren(changed, [...changed.children, acls]);
  });
}

function withUniqueIds(element: XmlElement, seen: Set<string>): XmlElement {
  const { id } = element.attributes;
  const own = id !== undefined && seen.has(id) ? `u${seen.size}` : id;
  if (own !== undefined) seen.add(own);
  const attributes = own === undefined ? {} : { id: own };
  return {
    ...element,
    attributes: { ...element.attributes, ...attributes },
    children: element.children.map((child) =>
      child.kind === 'element' ? withUniqueIds(child, seen) : child,
    ),
  };
}

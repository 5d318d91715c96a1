/** Expands resource templates for `crm_resource --query-xml`. */
import {
  childElements,
  firstChild,
  newXmlElement,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';

/** Returns the resource with the agent, the attribute sets and the operations of each primitive's template. */
export function withTemplatesExpanded(resource: XmlElement, root: XmlElement): XmlElement {
  if (resource.name !== 'primitive')
    return withChildren(
      resource,
      resource.children.map((child) =>
        child.kind === 'element' ? withTemplatesExpanded(child, root) : child,
      ),
    );
  const { template: id, ...own } = resource.attributes;
  const section = firstChild(firstChild(root, 'configuration'), 'resources');
  const templates = section === undefined ? [] : childElements(section, 'template');
  const template = templates.find(({ attributes }) => attributes['id'] === id);
  if (id === undefined || template === undefined) return resource;
  const children = [resource, template].flatMap((each) => childElements(each));
  const operations = new Map<string, readonly XmlElement[]>();
  for (const list of children.filter(({ name }) => name === 'operations').reverse())
    for (const [key, ops] of operationsByKey(list)) operations.set(key, ops);
  return newXmlElement('primitive', { ...template.attributes, ...own }, [
    ...children.filter(({ name }) => name !== 'operations'),
    ...(operations.size === 0
      ? []
      : [newXmlElement('operations', {}, [...operations.values()].flat())]),
  ]);
}

/** An operation of the primitive replaces those of the template that have the same name and role. */
function operationsByKey(list: XmlElement): ReadonlyMap<string, readonly XmlElement[]> {
  const found = new Map<string, readonly XmlElement[]>();
  for (const op of childElements(list, 'op')) {
    const key = `${op.attributes['name'] ?? ''} ${op.attributes['role'] ?? ''}`;
    found.set(key, [...(found.get(key) ?? []), op]);
  }
  return found;
}

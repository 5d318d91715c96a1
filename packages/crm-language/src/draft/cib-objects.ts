/** Functions to locate and modify objects in a CIB. */
import {
  changeChild,
  childElements,
  effectiveOptionItems,
  everyElement,
  firstChild,
  replaceChild,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { isCrmResourceElement } from '../syntax/resource-elements.ts';

/** Maps each element name to its section of the configuration. */
const SECTIONS: Readonly<Record<string, string>> = {
  primitive: 'resources',
  template: 'resources',
  group: 'resources',
  clone: 'resources',
  master: 'resources',
  bundle: 'resources',
  rsc_location: 'constraints',
  rsc_colocation: 'constraints',
  rsc_order: 'constraints',
  rsc_ticket: 'constraints',
  node: 'nodes',
  cluster_property_set: 'crm_config',
  tag: 'tags',
  alert: 'alerts',
  acl_role: 'acls',
  acl_target: 'acls',
  acl_group: 'acls',
  acl_user: 'acls',
};

/** Returns the section for an element name, or undefined if the name is unknown. */
export function cibSectionOf(name: string): string | undefined {
  return Object.hasOwn(SECTIONS, name) ? SECTIONS[name] : undefined;
}

export function configurationOf(cib: XmlElement): XmlElement | undefined {
  return cib.name === 'configuration' ? cib : firstChild(cib, 'configuration');
}

export function cibSectionElements(cib: XmlElement, name: string): readonly XmlElement[] {
  const found = firstChild(configurationOf(cib), name);
  return found === undefined ? [] : childElements(found);
}

/** Returns the node's entry, or undefined if the node is not in the configuration. */
export function findNodeElement(cib: XmlElement, name: string): XmlElement | undefined {
  return cibSectionElements(cib, 'nodes').find(({ attributes }) => attributes['uname'] === name);
}

/** Returns `cib` with one section changed. A missing section is created. */
export function changeCibSection(
  cib: XmlElement,
  name: string,
  change: (section: XmlElement) => XmlElement,
): XmlElement {
  if (cib.name === 'configuration') return changeChild(cib, name, change);
  return changeChild(cib, 'configuration', (found) => changeChild(found, name, change));
}

/** Returns `cib` with the object appended to a section. */
export function appendToCibSection(cib: XmlElement, name: string, object: XmlElement): XmlElement {
  return changeCibSection(cib, name, (found) => withChildren(found, [...found.children, object]));
}

/** Returns every resource and template, with each collective resource before its members. */
export function everyResourceElement(cib: XmlElement): readonly XmlElement[] {
  const found: XmlElement[] = [];
  const add = (resource: XmlElement): void => {
    found.push(resource);
    for (const child of resource.children)
      if (child.kind === 'element' && isCrmResourceElement(child)) add(child);
  };
  cibSectionElements(cib, 'resources').forEach(add);
  return found;
}

export function findResourceElement(cib: XmlElement, id: string): XmlElement | undefined {
  return everyResourceElement(cib).find(({ attributes }) => attributes['id'] === id);
}

/** Returns the collective resource that contains this resource, or undefined for a top-level resource. */
export function parentResource(cib: XmlElement, id: string): XmlElement | undefined {
  return everyResourceElement(cib).find((each) =>
    childElements(each).some(
      (child) => isCrmResourceElement(child) && child.attributes['id'] === id,
    ),
  );
}

/** Returns the nvpairs in the element's direct `tag` children. */
export function nvpairsOf(element: XmlElement, tag: string): readonly XmlElement[] {
  return childElements(element, tag).flatMap((set) => childElements(set, 'nvpair'));
}

/** Returns the value of the named nvpair, or undefined if it is not set on this element. */
export function nvpairValue(element: XmlElement, tag: string, name: string): string | undefined {
  const pairs = nvpairsOf(element, tag);
  const [pair] = effectiveOptionItems(
    pairs,
    { setTag: tag, name },
    ({ attributes }) => attributes['name'],
  );
  return pair?.attributes['value'];
}

/** Returns the values of all nvpairs, by name. */
export function nvpairValues(element: XmlElement, tag: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    nvpairsOf(element, tag).map(({ attributes: { name = '', value = '' } }) => [name, value]),
  );
}

/** Returns the CIB elements of all objects that a user can refer to by name. */
export function everyCrmObject(cib: XmlElement): readonly XmlElement[] {
  const topology = firstChild(configurationOf(cib), 'fencing-topology');
  return [
    ...cibSectionElements(cib, 'nodes'),
    ...everyResourceElement(cib),
    ...cibSectionElements(cib, 'tags'),
    ...cibSectionElements(cib, 'constraints'),
    ...(topology === undefined || topology.children.length === 0 ? [] : [topology]),
    ...cibSectionElements(cib, 'crm_config'),
    ...cibSectionElements(cib, 'rsc_defaults'),
    ...cibSectionElements(cib, 'op_defaults'),
    ...cibSectionElements(cib, 'alerts'),
    ...cibSectionElements(cib, 'acls'),
  ];
}

/** Finds an object by ID, or a node by ID or name. A resource takes precedence over the remote node that it defines. */
export function findCrmObject(cib: XmlElement, id: string): XmlElement | undefined {
  return findObjects(cib, id)[0];
}

/** Returns all objects with this name. A remote node shares its name with its resource. */
export function findObjects(cib: XmlElement, id: string): readonly XmlElement[] {
  if (id === 'fencing_topology')
    return everyCrmObject(cib).filter(({ name }) => name === 'fencing-topology');
  const found = everyCrmObject(cib).filter(({ name, attributes }) =>
    name === 'node' ? isNode(attributes, id) : attributes['id'] === id,
  );
  return [...found.filter(({ name }) => name !== 'node'), ...found.filter(isNodeElement)];
}

function isNodeElement({ name }: XmlElement): boolean {
  return name === 'node';
}

function isNode({ id, uname }: Readonly<Record<string, string>>, name: string): boolean {
  return id === name || uname === name;
}

/** Returns every ID that an `id-ref` refers to. */
export function idsReferencedInDraft(cib: XmlElement): ReadonlySet<string> {
  return new Set(
    [...everyElement(cib)].flatMap(({ attributes }) => {
      const reference = attributes['id-ref'];
      return reference === undefined ? [] : [reference];
    }),
  );
}

/** Returns the tree with `old` replaced by `next`, or removed if `next` is undefined. */
export function replaceXmlElement(
  tree: XmlElement,
  old: XmlElement,
  next: XmlElement | undefined,
): XmlElement {
  if (tree.children.includes(old)) {
    if (next !== undefined) return replaceChild(tree, old, next);
    return withChildren(
      tree,
      tree.children.filter((child) => child !== old),
    );
  }
  for (const child of childElements(tree)) {
    const changed = replaceXmlElement(child, old, next);
    if (changed !== child) return replaceChild(tree, child, changed);
  }
  return tree;
}

/** Returns the tree with `change` applied to every element, children first. */
export function mapElements(
  tree: XmlElement,
  change: (element: XmlElement) => XmlElement,
): XmlElement {
  const children = tree.children.map((child) =>
    child.kind === 'element' ? mapElements(child, change) : child,
  );
  return change(withChildren(tree, children));
}

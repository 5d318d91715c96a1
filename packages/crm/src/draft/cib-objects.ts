/** Where everything lies in a CIB, and how to find it and change it there. */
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
import { isCrmResourceElement } from '../language/resource-elements.ts';

/** The section of the configuration that elements of a name belong to. */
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

/** Undefined: no section we know. */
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

/** The entry of a node; undefined: the configuration does not know it. */
export function findNodeElement(cib: XmlElement, name: string): XmlElement | undefined {
  return cibSectionElements(cib, 'nodes').find(({ attributes }) => attributes['uname'] === name);
}

/** `cib` with one section changed; made where it was missing. */
export function changeCibSection(
  cib: XmlElement,
  name: string,
  change: (section: XmlElement) => XmlElement,
): XmlElement {
  if (cib.name === 'configuration') return changeChild(cib, name, change);
  return changeChild(cib, 'configuration', (found) => changeChild(found, name, change));
}

/** `cib` with the object at the end of a section. */
export function appendToCibSection(cib: XmlElement, name: string, object: XmlElement): XmlElement {
  return changeCibSection(cib, name, (found) => withChildren(found, [...found.children, object]));
}

/** Every resource and template, collections before what is inside. */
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

/** The collection that holds this resource; undefined at the top. */
export function parentResource(cib: XmlElement, id: string): XmlElement | undefined {
  return everyResourceElement(cib).find((each) =>
    childElements(each).some(
      (child) => isCrmResourceElement(child) && child.attributes['id'] === id,
    ),
  );
}

/** The pairs in the blocks `tag` directly below. */
export function nvpairsOf(element: XmlElement, tag: string): readonly XmlElement[] {
  return childElements(element, tag).flatMap((set) => childElements(set, 'nvpair'));
}

/** The value of one of them; undefined: it is not said here. */
export function nvpairValue(element: XmlElement, tag: string, name: string): string | undefined {
  const pairs = nvpairsOf(element, tag);
  const [pair] = effectiveOptionItems(
    pairs,
    { setTag: tag, name },
    ({ attributes }) => attributes['name'],
  );
  return pair?.attributes['value'];
}

/** All of them, by name. */
export function nvpairValues(element: XmlElement, tag: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    nvpairsOf(element, tag).map(({ attributes: { name = '', value = '' } }) => [name, value]),
  );
}

/** Everything a user can name, as it stands in the CIB. */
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

/** An object by id; a node also by its name. A resource comes before the remote node that it is. */
export function findCrmObject(cib: XmlElement, id: string): XmlElement | undefined {
  return findCrmObjects(cib, id)[0];
}

/** The objects of this name: a resource and its remote node have the same. */
export function findCrmObjects(cib: XmlElement, id: string): readonly XmlElement[] {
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

/** Every id that an `id-ref` points to. */
export function idsReferencedInDraft(cib: XmlElement): ReadonlySet<string> {
  return new Set(
    [...everyElement(cib)].flatMap(({ attributes }) => {
      const reference = attributes['id-ref'];
      return reference === undefined ? [] : [reference];
    }),
  );
}

/** The tree with `old` replaced wherever it stands; removed where `next` is undefined. */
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

/** The tree with every element rewritten, children first. */
export function mapElements(
  tree: XmlElement,
  change: (element: XmlElement) => XmlElement,
): XmlElement {
  const children = tree.children.map((child) =>
    child.kind === 'element' ? mapElements(child, change) : child,
  );
  return change(withChildren(tree, children));
}

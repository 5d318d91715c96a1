/** The changes that simulated operators make to a CIB. */
import { nodeName } from '@holdfast/base';
import {
  changeChild,
  childElements,
  DRBD_FENCE_PREFIX,
  setCibClusterProperty,
  setNodeAttribute,
  setNvPair,
  withAttributes,
  withChildren,
  type XmlElement,
  cibConfigurationElement,
} from '@holdfast/cib';
import { cibElement, constraintsElement, resourcesElement } from '../cluster/cib.ts';
import { type ClusterDesign, nodeNames } from '../scenario/scenario.ts';

export type CibEdit = (cib: XmlElement) => XmlElement;

function inSection(name: string, change: CibEdit): CibEdit {
  return (cib) =>
    changeChild(cib, 'configuration', (configuration) => changeChild(configuration, name, change));
}

/** Sets a meta-attribute or a parameter of a resource, or removes it if the value is null. */
export function setResourceValue(
  id: string,
  tag: 'meta_attributes' | 'instance_attributes',
  name: string,
  value: string | null,
): CibEdit {
  const change = (element: XmlElement): XmlElement => {
    if (element.attributes['id'] !== id)
      return withChildren(element, childElements(element).map(change));
    return setNvPair(element, tag, `${id}-${tag === 'meta_attributes' ? 'meta' : 'parameters'}`, {
      name,
      value,
    });
  };
  return inSection('resources', change);
}

/** Replaces the object with this ID in a section. Without a new element, the object is deleted. */
export function putObject(
  section: 'resources' | 'constraints' | 'nodes' | 'tags' | 'fencing-topology',
  id: string,
  element?: XmlElement,
): CibEdit {
  return inSection(section, (parent) => {
    const others = childElements(parent).filter(({ attributes }) => attributes['id'] !== id);
    return withChildren(parent, element === undefined ? others : [...others, element]);
  });
}

/** Changes the ID of a primitive that no constraint of the design refers to. */
export function renamePrimitive(from: string, to: string): CibEdit {
  const rename = (element: XmlElement): XmlElement =>
    element.attributes['id'] === from ? withAttributes(element, { id: to }) : element;
  const isStale = ({ attributes }: XmlElement): boolean => attributes['rsc'] === from;
  const renameIn = inSection('resources', (parent) =>
    withChildren(parent, childElements(parent).map(rename)),
  );
  const dropIn = inSection('constraints', (parent) =>
    withChildren(
      parent,
      childElements(parent).filter((each) => !isStale(each)),
    ),
  );
  return (cib) => dropIn(renameIn(cib));
}

/** Replaces the whole configuration with the designed one. */
export function replaceWithDesign(cluster: ClusterDesign): CibEdit {
  const designed = cibConfigurationElement(cibElement(cluster));
  return (cib) => changeChild(cib, 'configuration', () => designed);
}

/** Undoes every change that keeps a resource from running. The changes that the durability check tracks remain. */
export function restoreDesign(cluster: ClusterDesign): CibEdit {
  return (cib) => {
    let root = inSection('resources', () => resourcesElement(cluster))(cib);
    root = inSection('constraints', (current) =>
      withChildren(current, [
        ...childElements(constraintsElement(cluster)),
        ...childElements(current).filter(({ attributes: { id = '' } }) =>
          id.startsWith(DRBD_FENCE_PREFIX),
        ),
      ]),
    )(root);
    root = setCibClusterProperty(root, 'maintenance-mode', null);
    for (const [index, node] of nodeNames(cluster).entries())
      for (const name of ['standby', 'maintenance'])
        root = setNodeAttribute(root, {
          node: nodeName(node),
          id: String(index + 1),
          name,
          value: null,
        });
    return root;
  };
}

/** Keeps the constraints of DRBD's fence-peer handler valid while their clone is deleted, restored or renamed. */
import { everyElement } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';
import { DRBD_FENCE_PREFIX, sectionElements } from './find-records.ts';

/** Returns the ID of the clone that the constraint applies to. */
export function fencedCloneId({ attributes }: XmlElement): string {
  return attributes['rsc'] ?? (attributes['rsc-pattern'] ?? '').replace(/^\^|\$$|\\/g, '');
}

/** Returns the ID of the resource in `cib` that has the clone's name, or else manages the same DRBD resource. */
export function findFencedClone(constraint: XmlElement, cib: XmlElement): string | undefined {
  const clone = fencedCloneId(constraint);
  const resources = sectionElements(cib, 'resources');
  const findWith = (test: (element: XmlElement) => boolean): XmlElement | undefined =>
    resources.find((resource) => [...everyElement(resource)].some(test));
  if (findWith(({ attributes }) => attributes['id'] === clone) !== undefined) return clone;
  return findWith(
    ({ attributes: { name, value = '' } }) =>
      name === 'drbd_resource' &&
      isNamedAfter(constraint.attributes['id'] ?? '', `${value}-${clone}`),
  )?.attributes['id'];
}

/** With the default prefix, the comparison is exact, because the name of one DRBD resource may end with another's. */
function isNamedAfter(id: string, suffix: string): boolean {
  return id.startsWith(DRBD_FENCE_PREFIX)
    ? id === DRBD_FENCE_PREFIX + suffix
    : id.endsWith(`-${suffix}`);
}

/**
 * Returns the constraint as it must appear in `cib`. Without the clone, it has a pattern, which is valid although it
 * matches nothing. For a renamed clone, it has the IDs under which the handler will look for it.
 */
export function fenceConstraintFor(constraint: XmlElement, cib: XmlElement): XmlElement {
  const old = fencedCloneId(constraint);
  const clone = findFencedClone(constraint, cib);
  if (clone === constraint.attributes['rsc']) return constraint;
  const renamed = withIdSuffix(constraint, `-${old}`, `-${clone ?? old}`);
  const others = Object.entries(renamed.attributes).filter(([name]) => !name.startsWith('rsc'));
  const target =
    clone === undefined ? { 'rsc-pattern': `^${old.replaceAll('.', '\\.')}$` } : { rsc: clone };
  return { ...renamed, attributes: { ...target, ...Object.fromEntries(others) } };
}

function withIdSuffix(element: XmlElement, old: string, suffix: string): XmlElement {
  const { id = '' } = element.attributes;
  return {
    ...element,
    attributes: id.endsWith(old)
      ? { ...element.attributes, id: id.slice(0, -old.length) + suffix }
      : element.attributes,
    children: element.children.map((child) =>
      child.kind === 'element' ? withIdSuffix(child, old, suffix) : child,
    ),
  };
}

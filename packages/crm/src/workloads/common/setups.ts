/** Finds the finished setups in a CIB, and the resources that depend on them. */
import { fail, ok, type Result } from '@holdfast/base';
import { everyElement, readConfiguration, type XmlElement } from '@holdfast/cib';
import { cibSectionElements } from '@holdfast/crm-language';
import { listSetups, type Setup } from '@holdfast/status';

export function setupsIn(cib: XmlElement): readonly Setup[] {
  return listSetups(readConfiguration(cib).configuration);
}

export function setupNamed(cib: XmlElement, name: string): Setup | undefined {
  return setupsIn(cib).find((each) => each.name === name);
}

/** Returns the setup that a resource belongs to, or undefined if the resource was configured by hand. */
export function ownerOf(cib: XmlElement, id: string): Setup | undefined {
  return setupsIn(cib).find(({ ids }) => ids.includes(id));
}

/** Returns the named setup, unless other resources depend on it. */
export function findRemovableSetup(
  cib: XmlElement,
  name: string,
): Result<Setup, readonly string[]> {
  const setup = setupNamed(cib, name);
  if (setup === undefined) {
    const owner = ownerOf(cib, name)?.name;
    const names =
      setupsIn(cib)
        .map((each) => each.name)
        .join(', ') || 'none';
    return fail([
      owner === undefined
        ? `there is no setup named ${name} (existing setups: ${names}); remove other resources with crm configure delete`
        : `${name} is a part of ${owner}; to remove all of it, run crm setup remove ${owner}`,
    ]);
  }
  const added = setup.ids
    .filter((id) => id !== name && !id.startsWith(`${name}-`))
    .map(
      (id) =>
        `${id} was added to ${name} after the setup; delete it, or take it out of its group with crm configure modgroup`,
    );
  const errors = [...new Set([...findDependents(cib, name), ...added])];
  return errors.length === 0 ? ok(setup) : fail(errors);
}

/** Returns an error for each resource that could not run without the named setup. */
export function findDependents(cib: XmlElement, name: string): readonly string[] {
  const ids = setupsIn(cib).flatMap((each) => (each.name === name ? each.ids : []));
  return cibSectionElements(cib, 'constraints').flatMap((constraint) =>
    dependentsIn(constraint, ids).map((id) => {
      const owner = ownerOf(cib, id)?.name;
      return owner !== undefined && idOf(constraint).startsWith(`${owner}-`)
        ? `${owner} depends on ${name}; run crm setup remove ${owner} first`
        : `${id} depends on ${name}; delete that resource or the constraint ${idOf(constraint)} first`;
    }),
  );
}

export function idOf({ attributes: { id = '' } }: XmlElement): string {
  return id;
}

/** In a constraint with resource sets, every other resource counts as a dependent. */
function dependentsIn(constraint: XmlElement, ids: readonly string[]): readonly string[] {
  const {
    rsc,
    'with-rsc': primary,
    first,
    then,
    score = 'INFINITY',
    kind = 'Mandatory',
  } = constraint.attributes;
  const isMandatory =
    constraint.name === 'rsc_order'
      ? kind === 'Mandatory' && score !== '0'
      : constraint.name === 'rsc_colocation' && /^\+?INF/i.test(score);
  const inSets = [...everyElement(constraint)]
    .filter(({ name }) => name === 'resource_ref')
    .map(idOf);
  if (!isMandatory || !ids.some((id) => [primary, first, ...inSets].includes(id))) return [];
  return [rsc, then, ...inSets].flatMap((id) => (id === undefined || ids.includes(id) ? [] : id));
}

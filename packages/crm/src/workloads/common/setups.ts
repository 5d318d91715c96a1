/** Recognizes the resources of the recipes by their structure, because a finished setup leaves no record. */
import { fail, ok, type Result } from '@holdfast/base';
import { childElements, everyElement, type XmlElement } from '@holdfast/cib';
import { cibSectionElements, isCrmResourceElement } from '@holdfast/crm-language';

export type Setup = {
  readonly name: string;
  /** The top-level resources. Each comes before those that it depends on. */
  readonly resources: readonly XmlElement[];
};

type TopLevel = ReadonlyMap<string, XmlElement>;

/** Returns the named setup, unless other resources depend on it. */
export function findRemovableSetup(
  cib: XmlElement,
  name: string,
): Result<Setup, readonly string[]> {
  const setups = listSetups(cib);
  const setup = setups.find((each) => each.name === name);
  if (setup === undefined) {
    const owner = ownerOf(setups, name)?.name;
    const names = setups.map((each) => each.name).join(', ') || 'none';
    return fail([
      owner === undefined
        ? `there is no setup named ${name} (existing setups: ${names}); remove other resources with crm configure delete`
        : `${name} is a part of ${owner}; to remove all of it, run crm setup remove ${owner}`,
    ]);
  }
  const ids = resourceIds(setup);
  const added = ids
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
  const setups = listSetups(cib);
  const ids = setups.filter((each) => each.name === name).flatMap(resourceIds);
  return cibSectionElements(cib, 'constraints').flatMap((constraint) =>
    dependentsIn(constraint, ids).map((id) => {
      const owner = ownerOf(setups, id)?.name;
      return owner !== undefined && idOf(constraint).startsWith(`${owner}-`)
        ? `${owner} depends on ${name}; run crm setup remove ${owner} first`
        : `${id} depends on ${name}; delete that resource or the constraint ${idOf(constraint)} first`;
    }),
  );
}

function ownerOf(setups: readonly Setup[], id: string): Setup | undefined {
  return setups.find((each) => resourceIds(each).includes(id));
}

/** Returns the name of the setup that a resource belongs to, or its own ID if it was configured by hand. */
export function setupNameOf(cib: XmlElement, id: string): string {
  return ownerOf(listSetups(cib), id)?.name ?? id;
}

/** Returns each group or clone before its members. */
export function resourceIds({ resources }: Pick<Setup, 'resources'>): readonly string[] {
  return resources.flatMap((each) =>
    [...everyElement(each)].filter(isCrmResourceElement).map(idOf),
  );
}

export function idOf({ attributes: { id = '' } }: XmlElement): string {
  return id;
}

export function listSetups(cib: XmlElement): readonly Setup[] {
  const top = new Map(cibSectionElements(cib, 'resources').map((each) => [idOf(each), each]));
  const names = [...new Set([...top.keys()].flatMap((id) => [id, id.replace(/-\w+$/, '')]))];
  const found = [kubernetesResources, postgresResources, serviceResources].flatMap((recognize) =>
    names
      .map((name) => ({ name, resources: recognize(top, name) }))
      .filter(({ resources }) => resources.length > 0),
  );
  // The datastore of Kubernetes looks like a setup of its own.
  return found.filter(({ resources }, index) =>
    found
      .slice(0, index)
      .every((earlier) => !resources.some((each) => earlier.resources.includes(each))),
  );
}

function serviceResources(top: TopLevel, name: string): readonly XmlElement[] {
  const group = top.get(name);
  const members = group?.name === 'group' ? childElements(group, 'primitive').map(idOf) : [];
  const volume = withAgent(top, `${name}-volumes`, 'volume');
  const isOurs = members.includes(`${name}-service`) || members.includes(`${name}-filesystem`);
  return [
    ...(group !== undefined && isOurs ? [group] : []),
    ...(volume.length === 0 ? [] : withAgent(top, name, 'vm')),
    ...volume,
  ];
}

function postgresResources(top: TopLevel, name: string): readonly XmlElement[] {
  const clone = withAgent(top, `${name}-clone`, 'postgres');
  return clone.length === 0 ? [] : [...withAgent(top, `${name}-address`, 'address'), ...clone];
}

function kubernetesResources(top: TopLevel, name: string): readonly XmlElement[] {
  const clone = withAgent(top, `${name}-nodes`, 'kubernetes');
  if (clone.length === 0) return [];
  return [
    ...withAgent(top, `${name}-address`, 'address'),
    ...clone,
    ...withAgent(top, `${name}-kines`, 'kine'),
    ...postgresResources(top, `${name}-db`),
    ...serviceResources(top, `${name}-etcd`),
  ];
}

/** Returns the resource if it is a primitive with this agent of Holdfast, or a clone of one. */
function withAgent(top: TopLevel, id: string, type: string): readonly XmlElement[] {
  const resource = top.get(id);
  if (resource === undefined || resource.name === 'group') return [];
  const [{ attributes } = resource] = childElements(resource, 'primitive');
  return attributes['provider'] === 'holdfast' && attributes['type'] === type ? [resource] : [];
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

/**
 * Protects members that run 0.3.0 or earlier. Such a daemon exits when it is ordered to run an operation for a resource
 * whose ID is not plain ASCII, so no such ID may be added while it is a member. If it joins a cluster that already has
 * one, the resource is neither probed nor placed on it.
 */
import { MINUS_INFINITY } from '@holdfast/base';
import {
  type Cib,
  type Configuration,
  everyResource,
  impliedNodeNames,
  type LocationConstraint,
  readConfiguration,
  type Resource,
  type XmlElement,
} from '@holdfast/cib';
import type { ControllerState } from '../state.ts';

const OLDER_ID = /^[A-Za-z_][\w.-]*(:\d+)?$/;

/** Returns the IDs that an older daemon cannot run. The connection to a guest node has the node's name. */
function newerIds(resources: readonly Resource[]): readonly string[] {
  return [...everyResource(resources)]
    .flatMap((each) => [...(each.kind === 'primitive' ? [each.id] : []), ...impliedNodeNames(each)])
    .filter((id) => !OLDER_ID.test(id));
}

/** Returns the reason to reject the configuration, or undefined if every member can run its new resources. */
export function newerIdRefusal(
  { store, agreement: { legacyMembers } }: ControllerState,
  root: XmlElement,
): string | undefined {
  if (legacyMembers.length === 0) return undefined;
  const known = new Set(newerIds(store.configuration.resources));
  const id = newerIds(readConfiguration(root).configuration.resources).find(
    (each) => !known.has(each),
  );
  if (id === undefined) return undefined;
  return `the name "${id}" is not supported by the Holdfast version on ${legacyMembers.join(', ')}; upgrade every node first, or use an ASCII name that begins with a letter`;
}

export function withNewerIdsBanned(
  { agreement: { legacyMembers } }: ControllerState,
  cib: Cib,
): Cib {
  if (legacyMembers.length === 0) return cib;
  const { configuration } = cib;
  const bans = bannedIds(configuration).flatMap((id) =>
    legacyMembers.map((node): LocationConstraint => ({
      kind: 'location',
      id: `name-of-${id}-needs-upgrade-of-${node}`,
      what: { kind: 'resource', id },
      role: undefined,
      node,
      score: MINUS_INFINITY,
      rules: [],
      discovery: 'never',
    })),
  );
  const constraints = [...configuration.constraints, ...bans];
  return { ...cib, configuration: { ...configuration, constraints } };
}

/** The instances of a clone or bundle can be banned only together. */
function bannedIds({ resources }: Configuration): readonly string[] {
  return resources.flatMap((resource) => {
    const ids = newerIds([resource]);
    const hasInstances = resource.kind !== 'primitive' && resource.kind !== 'group';
    return hasInstances && ids.length > 0 ? [resource.id] : ids;
  });
}

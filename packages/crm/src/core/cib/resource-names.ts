/** Resolves the names of resources, tags and services. An ID takes precedence over a service of the same name. */
import { fail, ok, type Result } from '@holdfast/base';
import { childElements, type XmlElement } from '@holdfast/cib';
import {
  cibSectionElements,
  everyResourceElement,
  findResourceElement,
} from '@holdfast/crm-language';
import { readClusterFromXml } from '@holdfast/crm-status';
import { type ClusterService, clusterServices, placedResourceOf } from '@holdfast/status';
import { requireResource, primitivesIn } from './resource-edits.ts';

/** Returns the ID of each resource that the names stand for once, in the given order. */
export function resolveResourceIds(
  cib: XmlElement,
  names: readonly string[],
): Result<readonly string[], string> {
  const ids: string[] = [];
  for (const name of names) {
    const found = resolveName(cib, name);
    if (!found.ok) return found;
    ids.push(...found.value);
  }
  return ok([...new Set(ids)]);
}

/** A tagged template stands for its primitives. Other tagged objects, such as constraints, are skipped. */
function resolveName(cib: XmlElement, name: string): Result<readonly string[], string> {
  const tag = cibSectionElements(cib, 'tags').find(({ attributes }) => attributes['id'] === name);
  if (tag === undefined) {
    const found = requireResource(cib, name);
    if (found.ok) return ok([name]);
    const service = serviceNamed(cib, name);
    return service === undefined ? found : ok(service.resources.map(({ xmlId }) => xmlId));
  }
  const resources = everyResourceElement(cib).filter((each) => each.name !== 'template');
  const ids = childElements(tag, 'obj_ref').flatMap(({ attributes: { id: tagged = '' } }) =>
    resources.flatMap(({ attributes: { id = '', template } }) =>
      id === tagged || template === tagged ? [id] : [],
    ),
  );
  return ids.length > 0
    ? ok(ids)
    : fail(`the tag ${name} contains no resources; see crm configure show ${name}`);
}

export function resolvePrimitives(
  cib: XmlElement,
  names: readonly string[],
): Result<readonly XmlElement[], string> {
  const ids = resolveResourceIds(cib, names);
  if (!ids.ok) return ids;
  const resources = ids.value.flatMap((id) => findResourceElement(cib, id) ?? []);
  return ok([...new Set(resources.flatMap(primitivesIn))]);
}

/** Returns the resource that determines where a service is served. Any other name is returned unchanged. */
export function placedResourceId(cib: XmlElement, name: string): string {
  const service = serviceNamed(cib, name);
  return service === undefined ? name : placedResourceOf(service).xmlId;
}

/** Returns the service, unless its name is also the ID of a resource. */
export function serviceNamed(cib: XmlElement, name: string): ClusterService | undefined {
  if (findResourceElement(cib, name) !== undefined) return undefined;
  return configuredServices(cib).find((each) => each.name === name);
}

export function configuredServices(cib: XmlElement): readonly ClusterService[] {
  // The grouping does not depend on the time.
  return clusterServices(readClusterFromXml(cib, 0));
}

/** Resolves the arguments of the commands that accept tags as well as resources. */
import { fail, ok, type Result } from '@holdfast/base';
import { childElements, type XmlElement } from '@holdfast/cib';
import { cibSectionElements, everyResourceElement } from '@holdfast/crm-language';
import { requireResource } from '../../core/cib/resource-edits.ts';

/** Returns the ID of each named or tagged resource once, in the given order. */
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
    return found.ok ? ok([name]) : found;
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

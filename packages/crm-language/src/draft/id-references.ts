/** Resolves an `$id-ref` that names an object instead of one of its blocks, whose IDs `show` does not print. */
import { fail, ok, type Result } from '@holdfast/base';
import { childElements, everyElement, withAttributes, type XmlElement } from '@holdfast/cib';
import { findCrmObject, mapElements, replaceXmlElement } from './cib-objects.ts';
import { freeDraftId } from './draft-ids.ts';

const KEYWORDS: Readonly<Record<string, string>> = {
  instance_attributes: 'params',
  meta_attributes: 'meta',
  utilization: 'utilization',
  operations: 'operations',
  rule: 'rule',
};

type Resolved = { readonly cib: XmlElement; readonly object: XmlElement };

/** Returns `object` with the IDs of the blocks that it refers to. A block that had no ID gets one in `cib`. */
export function resolveIdReferences(cib: XmlElement, object: XmlElement): Result<Resolved, string> {
  let resolved: Resolved = { cib, object };
  for (const { name, attributes } of everyElement(object)) {
    const { 'id-ref': reference } = attributes;
    const keyword = KEYWORDS[name];
    if (reference === undefined || keyword === undefined) continue;
    const owner = findCrmObject(resolved.cib, reference);
    if (owner === undefined || owner.name === name) continue;
    const [block, second] = childElements(owner, name);
    if (block === undefined) return fail(`$id-ref=${reference}: ${reference} has no "${keyword}"`);
    if (second !== undefined)
      return fail(
        `$id-ref=${reference} is ambiguous, because ${reference} has more than one "${keyword}"; name one with $id=, and refer to that`,
      );
    resolved = withReferenceTo(resolved, block, reference);
  }
  return ok(resolved);
}

function withReferenceTo({ cib, object }: Resolved, block: XmlElement, owner: string): Resolved {
  const known = block.attributes['id-ref'] ?? block.attributes['id'];
  const id = known ?? freeDraftId(cib, `${owner}-${block.name}`);
  return {
    cib: known === undefined ? replaceXmlElement(cib, block, withAttributes(block, { id })) : cib,
    object: mapElements(object, (each) =>
      each.name === block.name && each.attributes['id-ref'] === owner
        ? withAttributes(each, { 'id-ref': id })
        : each,
    ),
  };
}

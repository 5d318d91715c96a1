/** `--delete`: removes a resource from the configuration. The cluster stops it if it is running. */
import { ok, fail } from '@holdfast/base';
import { withChildren, type XmlElement } from '@holdfast/cib';
import { changeToolCib } from '../cib/change-cib.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { toolFailure, toolSuccess } from '../tool.ts';
import {
  crmResourceFailure,
  crmResourceNotFound,
  type CrmResourceVerb,
  findCrmResourcePath,
} from './verb.ts';

export const crmResourceDelete: CrmResourceVerb = function* ({ call, options }) {
  const id = options.text('resource');
  if (id === undefined)
    return toolFailure(call, CRM_EXIT.usage, 'Must supply a resource id with -r');
  const type = options.text('type');
  if (type === undefined)
    return crmResourceFailure(call, CRM_EXIT.noSuch, 'You need to specify a resource type with -t');
  const changed = yield* changeToolCib(call, (root) => {
    const resource = findCrmResourcePath(root, id)?.at(-1);
    if (resource === undefined) return fail(crmResourceNotFound(call, 'Resource', id));
    if (resource.name === type) return ok([without(root, resource), ''] as const);
    return ok([root, `${id} is a ${resource.name}, not a ${type}: nothing was deleted\n`] as const);
  });
  return changed.ok ? { ...toolSuccess(''), stderr: changed.value } : changed.fault;
};

function without(tree: XmlElement, gone: XmlElement): XmlElement {
  const children = tree.children.flatMap((child) => {
    if (child === gone) return [];
    return [child.kind === 'element' ? without(child, gone) : child];
  });
  return withChildren(tree, children);
}

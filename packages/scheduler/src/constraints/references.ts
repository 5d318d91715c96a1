/** The resources and sets that constraints refer to (A4.2.1, A4.2.2). */
import type { ResourceSet } from '@holdfast/cib';

export { findScheduledResource, resolveResourceReference, resourcesOfSet } from '@holdfast/status';

/** Creates an implicit set that replaces a template or tag. */
export function unorderedSet(id: string, resources: readonly string[]): ResourceSet {
  return {
    id,
    resources,
    sequential: false,
    requireAll: true,
    ordering: undefined,
    action: undefined,
    role: undefined,
    score: undefined,
    kind: undefined,
  };
}

/** Finds the other services that an update may restart, so that it verifies them too. */
import type { StatusWithFindings } from '@holdfast/crm-status';
import { primitivesOf, topAncestorOf, withNeededResources } from '@holdfast/status';
import { awaitedCheck } from '../workloads/common/check-results.ts';
import { nodeWithRole } from '../workloads/common/readiness.ts';

/** Returns the primitives that need one of `ids`. An update is not blamed for one that is already stopped or failing. */
export function servedNeighbors(
  status: Pick<StatusWithFindings, 'found' | 'cluster'>,
  ids: readonly string[],
): readonly string[] {
  const { found } = status;
  const served = found.resources
    .flatMap(primitivesOf)
    .filter((part) => !ids.includes(part.xmlId) && !topAncestorOf(part).isPromotable)
    .filter((part) => withNeededResources(found, [part]).some(({ xmlId }) => ids.includes(xmlId)))
    .map(({ xmlId }) => xmlId)
    .filter((id) => nodeWithRole(found, id, 'Started') !== undefined)
    .filter((id) => awaitedCheck(status, [id]) === undefined);
  return [...new Set(served)];
}

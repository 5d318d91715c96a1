/** Reads the results of the service checks for a recipe that waits until its service is served. */
import { monotonicNow } from '@holdfast/base';
import type { StatusWithFindings } from '@holdfast/crm-status';
import type { ClusterStatus } from '@holdfast/ipc';
import { checkedServices } from '@holdfast/status';
import type { Progress } from '../../change/progress.ts';

/** An instance that passes shows that the check is right. */
export function findUnknownCheck(
  { unknownChecks = [], passingChecks = [] }: ClusterStatus,
  ids: readonly string[],
): string | undefined {
  const check = unknownChecks.find(
    ({ resource }) => ids.includes(resource) && !passingChecks.includes(resource),
  );
  return (
    check &&
    `the service check of ${check.resource} has no result: ${check.reason}; correct that, or use another --check`
  );
}

/** Returns a function that reports a service which has answered its check with an error for `limitMs`. */
export function watchErrorAnswers(
  ids: readonly string[],
  limitMs: number,
): (cluster: ClusterStatus) => string | undefined {
  let since: number | undefined;
  return ({ failingChecks = [] }) => {
    const check = failingChecks.find(
      ({ resource, isDefinite }) => isDefinite && ids.includes(resource),
    );
    since = check && (since ?? monotonicNow());
    return check === undefined || monotonicNow() - (since ?? 0) < limitMs
      ? undefined
      : `the service check of ${check.resource} has failed for ${limitMs / 1000} s: ${check.reason}`;
  };
}

/** A start does not wait for the meta-attribute `service-check`. Waiting does not help a check that has no result. */
export function awaitedCheck(
  { found, cluster }: Pick<StatusWithFindings, 'found' | 'cluster'>,
  ids: readonly string[],
): (Progress<never> & { readonly kind: 'pending' }) | undefined {
  const id = checkedServices(found)
    .filter(({ isAgentsOwn }) => !isAgentsOwn)
    .map(({ resource }) => resource.xmlId)
    .filter((each) => findUnknownCheck(cluster, [each]) === undefined)
    .find((each) => ids.includes(each) && cluster.passingChecks?.includes(each) === false);
  if (id === undefined) return undefined;
  const { reason } = cluster.failingChecks?.find(({ resource }) => resource === id) ?? {};
  return { kind: 'pending', text: `waiting for the service check of ${id} to pass`, reason };
}

/** Reads the fail count of a resource on a node and determines whether it has expired (A2.10). */
import { integerPrefix, operationOptionValue, parseCibScore } from '@holdfast/cib';
import { type Cluster, noteStatusRecheck } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { addRawScores } from './allowed-nodes.ts';
import { parseIntervalMs } from './intervals.ts';
import { bundleOf } from './meta-attributes.ts';

type FailCount = { readonly count: number; readonly last: number };

type Counted = ReadonlyMap<string, readonly (readonly [rest: string, value: string])[]>;
type Tally = { readonly size: number; readonly counts: Counted; readonly lasts: Counted };

const tallies = new WeakMap<ClusterNode, Tally>();

/** Returns the node's failure attributes grouped by resource. The result is cached. */
function tallyOf(node: ClusterNode): Tally {
  const known = tallies.get(node);
  if (known?.size === node.attributes.size) return known;
  const counts = new Map<string, (readonly [string, string])[]>();
  const lasts = new Map<string, (readonly [string, string])[]>();
  for (const [name, value] of node.attributes) {
    const match = /^(fail-count|last-failure)-(.+)#.+_\d+$/.exec(name);
    if (match === null) continue;
    const [, kind, resource = ''] = match;
    const base = resource.replace(/:\d+$/, '');
    const into = kind === 'fail-count' ? counts : lasts;
    into.set(base, [...(into.get(base) ?? []), [resource, value]]);
  }
  const tally = { size: node.attributes.size, counts, lasts };
  tallies.set(node, tally);
  return tally;
}

const NO_FAILURES: FailCount = { count: 0, last: 0 };

/** Returns the recorded fail count, ignoring expiration, and the time of the last failure in seconds. */
export function rawFailCount(resource: ClusterResource, node: ClusterNode): FailCount {
  const tally = tallyOf(node);
  if (tally.counts.size + tally.lasts.size === 0) return NO_FAILURES;
  const name = resource.historyName ?? resource.id;
  const base = name.replace(/:\d+$/, '');
  const fits = ([full]: readonly [string, string]): boolean =>
    resource.isUnique ? full === name : true;
  let count = 0;
  for (const each of tally.counts.get(base) ?? []) {
    if (fits(each)) count = addRawScores(count, parseCibScore(each[1]) ?? 0);
  }
  let last = 0;
  for (const each of tally.lasts.get(base) ?? []) {
    if (fits(each)) last = Math.max(last, integerPrefix(each[1]) ?? 0);
  }
  return { count, last };
}

/** Returns the fail count, or 0 if the failures have expired (A2.10.2). */
export function effectiveFailCount(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode,
): number {
  const { count, last } = rawFailCount(resource, node);
  if (count <= 0) return count;
  if (resource.failureTimeoutMs > 0 && hasBlockingFailure(resource, node)) {
    resource.failureTimeoutMs = 0;
  }
  const timeout = Math.round(resource.failureTimeoutMs / 1000);
  if (last > 0 && timeout > 0) {
    if (cluster.now > last + timeout) return 0;
    noteStatusRecheck(cluster, last + timeout + 1);
  }
  return count;
}

/** Returns the fail count of a resource, including the failures of the resources that it launches (A2.10.3). */
export function failCountWithLaunched(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode,
): number {
  let count = effectiveFailCount(cluster, resource, node);
  if (bundleOf(resource) !== undefined) return count;
  for (const each of resource.launched) {
    count = addRawScores(count, effectiveFailCount(cluster, each, node));
  }
  return count;
}

/** Returns true if an operation with `on-fail=block` has failed. Such a failure never expires (A2.10.1). */
function hasBlockingFailure(resource: ClusterResource, node: ClusterNode): boolean {
  const blocking = (resource.primitive?.operations ?? []).filter(
    ({ options }) => operationOptionValue('on-fail', options['on-fail']) === 'block',
  );
  if (blocking.length === 0) return false;
  const id = resource.historyName ?? resource.xmlId;
  const history = node.state?.history.find((each) => each.resource === id);
  return (history?.ops ?? []).some((entry) =>
    blocking.some(
      (op) =>
        op.name === entry.task &&
        parseIntervalMs(op.interval) === entry.intervalMs &&
        (entry.id === `${id}_last_failure_0` || entry.rc !== entry.targetRc),
    ),
  );
}

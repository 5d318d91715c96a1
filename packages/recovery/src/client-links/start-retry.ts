/**
 * Decides when a start that failed for lack of a network is tried again.
 *
 * An agent cannot tell a wrong address or interface from one that the network manager has yet to configure, so its
 * start fails in both cases. Only in the second case does the network change afterward. Each such change allows one
 * retry, so a wrong setting keeps its error.
 */
import {
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  followsLink,
  hasRecoverableFailure,
} from '@holdfast/status';

/** A start that fails this soon after a change may have begun before it. */
const RACE_MS = 20_000;

export class StartRetry {
  #current: { readonly network: string | undefined; since: number } | undefined;
  /** `network` is undefined if the start may have run without one. */
  #failure: { readonly id: string; readonly network: string | undefined } | undefined;

  /**
   * Returns true if the retry is due. `network` describes what the start needs from the host, and is undefined while
   * that is missing. `failure` identifies the failed start.
   */
  next(network: string | undefined, failure: string | undefined, now: number): boolean {
    this.#current ??= { network, since: -Infinity };
    if (network !== this.#current.network) this.#current = { network, since: now };
    if (failure === undefined) return false;
    if (failure !== this.#failure?.id)
      this.#failure = {
        id: failure,
        network: now - this.#current.since < RACE_MS ? undefined : network,
      };
    if (network === undefined || network === this.#failure.network) return false;
    this.#failure = { id: failure, network };
    this.#current.since = -Infinity;
    return true;
  }
}

/** Returns an ID for the failed start of a stopped resource, if the settings allow the cluster to clear it now. */
export function retriableStart(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode,
): string | undefined {
  const failure = cluster.failures.find(
    (each) => each.resource === resource && each.node === node && each.entry.task === 'start',
  );
  if (failure === undefined || !(followsLink(resource) || resource.failureRetryMs > 0))
    return undefined;
  const isSettled =
    resource.isManaged &&
    !resource.active.includes(node) &&
    !cluster.nodes.some(({ isUnclean }) => isUnclean);
  return isSettled && hasRecoverableFailure(cluster, resource, node)
    ? failure.entry.transitionKey
    : undefined;
}

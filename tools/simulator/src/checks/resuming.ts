/** Tracks which node of a pair has missed something, independently of the records that the daemons keep. */
import { unpackProperties } from '@holdfast/cib';
import type { Host, World } from '@holdfast/world';
import type { Waivers } from '../run/waivers.ts';
import { type ClusterDesign, hasArbitrator, waitsForAll } from '../scenario/scenario.ts';
import { quorateMembers } from './quorum.ts';
import { watchResumptions } from './resumptions.ts';

/** Returns true if the node may act without having seen its peer, provided that `watchResuming` has no objection. */
export function mayResume({ daemon }: Host, cluster: ClusterDesign): boolean {
  const controller = daemon?.node.controller;
  if (controller?.config.names.size !== 2) return false;
  const policy = unpackProperties(controller.store.configuration, undefined).get('resume-policy');
  return (policy ?? defaultResumePolicy(cluster)) !== 'never';
}

/** The default is `safe` if only the arbitrator makes the pair wait. */
function defaultResumePolicy(cluster: ClusterDesign): string {
  return hasArbitrator(cluster) && !('wait_for_all' in cluster.quorum) ? 'safe' : 'never';
}

/** Reports `stale-resume` if a node has quorum alone although its peer has gone on without it since they last met. */
export function watchResuming(world: World, cluster: ClusterDesign, waivers: Waivers): void {
  if (cluster.nodes !== 2 || !waitsForAll(cluster)) return;
  watchResumptions(world, cluster, waivers);
  const stale = new Set<Host>();
  world.on('stepped', ({ node, machine: { controller } }) => {
    const { view } = controller;
    const host = world.host(node);
    if (view.kind !== 'agreed' || quorateMembers(host) === undefined) return;
    if (view.members.length > 1) stale.delete(host);
    else if (!stale.has(host)) {
      if (view.authoritative)
        for (const peer of world.hosts.filter((each) => each !== host)) stale.add(peer);
    } else if (
      mayResume(host, cluster) &&
      !waivers.has('no-lone-fencing') &&
      !waivers.has('one-owner')
    )
      world.report('stale-resume', `${node} has quorum alone, although its peer has run later`);
  });
}

/** Checks that the cluster does not rely on SBD for a node that may not read its messages. */
import { type Daemon, type Host, isFencingMessage, type World } from '@holdfast/world';
import { sbdPaths } from '../cluster/sbd.ts';
import type { ClusterDesign } from '../scenario/scenario.ts';

export function watchesAllDisks({ loadedWatchdogFile }: Host, cluster: ClusterDesign): boolean {
  const watched = loadedWatchdogFile?.sbd?.disks.map(({ path }) => path) ?? [];
  return sbdPaths(cluster).every((path) => watched.includes(path));
}

/** Returns true if a disk that a node watches has a fencing message for that node. */
export function hasUnreadFencingMessage({ hosts, sharedDisks }: World): boolean {
  return hosts.some(({ name, loadedWatchdogFile }) =>
    (loadedWatchdogFile?.sbd?.disks ?? []).some(({ path }) =>
      isFencingMessage(sharedDisks.open(name, path)?.get(name)),
    ),
  );
}

/** Returns true if the daemon could read the headers of the fence device's disks, which identify them. */
function knowsAllDisks({ daemon }: Host, cluster: ClusterDesign): boolean {
  const { watched = [], named = [] } = daemon?.node.controller.config.sbd ?? {};
  return sbdPaths(cluster).every((path) =>
    [...watched, ...named].some((disk) => disk.path === path && disk.uuid !== null),
  );
}

/** Reports `unfenceable` if a resource starts on a node that does not watch the disks of its only fence device. */
export function watchUnfenceableNodes(world: World, cluster: ClusterDesign): void {
  if (cluster.fencing !== 'sbd') return;
  world.on('operation-started', ({ node, op }) => {
    const isServiceStart = op.task === 'start' && op.agent.class !== 'stonith';
    const host = world.host(node);
    if (isServiceStart && knowsAllDisks(host, cluster) && !watchesAllDisks(host, cluster))
      world.report(
        'unfenceable',
        `${op.resource} starts on ${node}, which does not watch the disks of its only fence device`,
      );
  });
}

/**
 * Reports `blind-sbd` if a daemon that has never seen a peer uses SBD before it has tried the target's BMC. Such a daemon
 * cannot know whether the target watches the disks.
 */
export function watchBlindSbd(world: World, cluster: ClusterDesign): void {
  if (cluster.fencing !== 'sbd-then-bmc') return;
  const informed = new WeakSet<Daemon>();
  world.on('membership', ({ node, membership: { members } }) => {
    const { daemon } = world.host(node);
    if (daemon !== undefined && members.length > 1) informed.add(daemon);
  });
  // A BMC that does not answer its status query fails its level without an order.
  world.on('note', ({ node, note }) => {
    const { daemon } = world.host(node);
    if (daemon === undefined) return;
    // An operation keeps the levels with which it began, even if the BMC is enabled during its delay.
    const lacksBmc = note.event === 'fence-started' && isBmcStopped(daemon, note.fields?.node);
    if (note.event === 'fence-level' || lacksBmc) informed.add(daemon);
  });
  world.on('fence-ordered', ({ node, run: { device, target } }) => {
    const { daemon } = world.host(node);
    if (daemon === undefined || target === node || informed.has(daemon)) return;
    informed.add(daemon);
    if (device === 'sbd' && !isBmcStopped(daemon, target))
      world.report('blind-sbd', `${node} has never seen ${target}, but tries SBD before the BMC`);
  });
}

function isBmcStopped({ node }: Daemon, target = ''): boolean {
  const { disabledDevices = [] } = node.fencer.config;
  return disabledDevices.some(({ id }) => id === `bmc-${target}`);
}

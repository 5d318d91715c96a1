/** Checks that a cluster recovers by itself once its faults have ended. */
import type { World } from '@holdfast/world';
import { deviceParameters } from '../cluster/fencing.ts';
import { type ClusterDesign, isPromotable, primitivesOf } from '../scenario/scenario.ts';
import { lastVoteCount } from '@holdfast/controller';

export function isEveryNodeSwitchedOff({ hardware, hosts }: World): boolean {
  const isOff = (name: string): boolean => !hardware.isSwitchedOn(name);
  return hosts.every(({ name }) => isOff(name) || hardware.suppliesOf(name).every(isOff));
}

/** Reports at once if fencing has switched off every node, even if a command in flight restores one later. */
export function watchDualFencing(world: World): void {
  world.on('powered-off', () => {
    if (isEveryNodeSwitchedOff(world))
      world.report('all-off', 'fencing has switched off every node');
  });
}

/** Returns the first thing that an operator would have to repair, or undefined if there is none. */
export function whyOperatorIsNeeded(world: World, cluster: ClusterDesign): string | undefined {
  const { hardware } = world;
  const off = [...hardware.switchedOff().keys()].find(
    (name) => hardware.nodesPoweredBy(name).length > 0,
  );
  if (off !== undefined) return `${off} is switched off`;
  const hosts = world.hosts.filter((host) => host.isPowered());
  const devices = [...deviceParameters(cluster).keys()];
  for (const { name, daemon } of hosts) {
    const controller = daemon?.node.controller;
    if (controller === undefined || !lastVoteCount(controller.quorum).quorate)
      return `${name} has no quorum`;
    const attributes = Object.keys(controller.replica.nodes.get(name)?.transientAttributes ?? {});
    const failed = devices.find((id) =>
      attributes.some((each) => each.startsWith(`fail-count-${id}#`)),
    );
    if (failed !== undefined) return `${failed} still has a fail count on ${name}`;
  }
  return findMissingService(world, cluster);
}

function findMissingService(
  { hosts, agentFaults }: World,
  cluster: ClusterDesign,
): string | undefined {
  for (const resource of cluster.resources)
    for (const id of primitivesOf(resource)) {
      const instances = hosts
        .filter((host) => host.isPowered() && !agentFaults.isUnusable(host.name, id))
        .flatMap(({ services }) => services.get(id) ?? [])
        .filter(({ isHealthy }) => isHealthy);
      if (instances.length === 0) return `${id} is not running`;
      if (isPromotable(resource) && !instances.some(({ isPromoted }) => isPromoted))
        return `${id} is not promoted`;
    }
  return undefined;
}

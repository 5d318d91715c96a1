/**
 * Checks what a partition that may act believes about absent nodes. A wrong belief is reported at once, without waiting
 * for the further faults that would turn it into two owners.
 */
import { clusterOption, everyResource, isCibNodeDaemonStopped, isCibNodeDown } from '@holdfast/cib';
import { type ControllerState, leftActiveWarnings } from '@holdfast/controller';
import type { NodeMachine } from '@holdfast/node';
import type { Daemon, Host, World } from '@holdfast/world';
import type { Waivers } from '../run/waivers.ts';
import { type ClusterDesign, isMajority, lowersExpectedVotes } from '../scenario/scenario.ts';
import { quorateMembers } from './quorum.ts';
import { usesSbd } from '../cluster/sbd.ts';
import { watchesAllDisks } from './sbd.ts';

const STARTED_ALONE = 'holdfast-started-alone';

/** The services that an administrator has started, and whether the cluster has run an operation on them since. */
const foreign = new WeakMap<object, 'unnoticed' | 'noticed'>();

/** The cluster does not monitor a stopped instance, so it cannot know of this service before its next operation. */
export function noteStartByHand({ services }: Host, resource: string): void {
  const service = services.get(resource);
  if (service !== undefined) foreign.set(service, 'unnoticed');
}

/** Returns the active services that the cluster must know of. A daemon without quorum cannot report what it finds. */
function knownServices(host: Host): readonly string[] {
  const { services, daemon } = host;
  const isCutOff = daemon !== undefined && quorateMembers(host) === undefined;
  return services.active().filter((each) => {
    const state = foreign.get(services.get(each) ?? {});
    return state === undefined || (state === 'noticed' && !isCutOff);
  });
}

function isUnguarded(host: Host): boolean {
  return host.watchdog?.isArmed() !== true && knownServices(host).length > 0;
}

/** Reports `false-down` if a node counts as down although it runs a service or has since been part of a majority. */
export function watchAbsentNodes(world: World, cluster: ClusterDesign, waivers: Waivers): void {
  const needsMajority =
    cluster.nodes > 2 && cluster.arbitrator !== 'lms' && !lowersExpectedVotes(cluster);
  /** The first ring in which each daemon was quorate with a majority of the nodes. */
  const majorityRings = new WeakMap<Daemon, number>();
  const evidenceOfLife = (host: Host, ringSeq: number): string | undefined => {
    const { daemon } = host;
    const [active] = knownServices(host);
    if (active !== undefined) return `${active} is active there`;
    const hasReturned = daemon !== undefined && (majorityRings.get(daemon) ?? Infinity) < ringSeq;
    return hasReturned && needsMajority && !waivers.has('one-quorum')
      ? 'it has been quorate since it was last down'
      : undefined;
  };
  const checkAbsent = (node: string, machine: NodeMachine, host: Host): void => {
    const { replica, witness } = machine.controller;
    if (witness.watchdogs.has(host.name) && isUnguarded(host))
      world.report(
        'false-down',
        `${node} relies on the watchdog of ${host.name}, which is disarmed while services are active there`,
      );
    if (!isCibNodeDown(replica.nodes.get(host.name))) return;
    // The SBD guarantee assumes that an unseen node watches the disks. One that does not must still run no service.
    const isAssumed =
      usesSbd(cluster) && !replica.sbd.has(host.name) && !watchesAllDisks(host, cluster);
    if (isAssumed && knownServices(host).length === 0) return;
    const evidence = evidenceOfLife(host, machine.ringSeq);
    if (evidence !== undefined)
      world.report('false-down', `${node} considers ${host.name} down, but ${evidence}`);
  };
  world.on('operation-started', ({ node, op }) => {
    const service = world.host(node).services.get(op.resource);
    if (service === undefined || op.task === 'notify' || !foreign.has(service)) return;
    if (op.task === 'start' || op.task === 'promote') foreign.delete(service);
    else foreign.set(service, 'noticed');
  });
  world.on('stepped', ({ node, machine }) => {
    const { daemon } = world.host(node);
    const members = quorateMembers(world.host(node));
    if (daemon === undefined || members === undefined) return;
    if (isMajority(cluster, members) && !majorityRings.has(daemon))
      majorityRings.set(daemon, machine.ringSeq);
    if (waivers.has('one-owner')) return;
    for (const host of world.hosts)
      if (!members.includes(host.id)) checkAbsent(node, machine, host);
  });
}

/** A cleanup of a deleted resource leaves it running outside the cluster, which waives the guarantee of one owner. */
export function watchReleasedResources(world: World, waivers: Waivers): void {
  let hasCleanup = false;
  world.on('requested', ({ request }) => {
    hasCleanup ||= request.kind === 'cleanup' && request.isOnlyFailed !== true;
  });
  world.on('effect', ({ node, effect }) => {
    if (effect.kind !== 'persist-active' || !hasCleanup) return;
    const { daemon, disk, services } = world.host(node);
    const configured = everyResource(daemon?.node.controller.store.configuration.resources ?? []);
    const kept = [...configured]
      .map(({ id }): string => id)
      .concat(effect.resources.map(({ resource }) => resource));
    for (const { resource } of disk.active ?? [])
      if (!kept.includes(resource) && services.get(resource) !== undefined)
        waivers.waive('one-owner', `a refresh has released the deleted ${resource} on ${node}`);
  });
}

/** Such a partition only restarts what was already running. */
function isFrozen(controller: ControllerState | undefined): boolean {
  if (controller === undefined || controller.quorum.kind === 'quorate') return false;
  return clusterOption(controller.store.configuration, 'no-quorum-policy') === 'freeze';
}

/** Reports `unreported` if the cluster does not tell operators or agents about a risk that it has to tell them about. */
export function watchRiskReports(world: World): void {
  /** The nodes that have been in a ring with another node since they booted. */
  const accompanied = new Set<string>(world.hosts.map(({ name }) => name));
  world.on('powered-on', ({ node }) => accompanied.delete(node));
  world.on(
    'membership',
    ({ node, membership }) => membership.members.length > 1 && accompanied.add(node),
  );
  world.on('operation-started', ({ node, op }) => {
    const controller = world.host(node).daemon?.node.controller;
    const own = controller?.replica.nodes.get(node);
    if (
      op.task === 'start' &&
      !isFrozen(controller) &&
      op.agent.class !== 'stonith' &&
      !accompanied.has(node) &&
      own?.transientAttributes['holdfast-resumed'] !== 'current' &&
      own?.transientAttributes[STARTED_ALONE] !== 'true'
    )
      world.report(
        'unreported',
        `${op.resource} starts on ${node}, which has not seen a peer since it booted, but ${STARTED_ALONE} is not set`,
      );
  });
  world.on('decided', ({ node }) => {
    const controller = world.host(node).daemon?.node.controller;
    for (const { name, services, daemon } of world.hosts) {
      if (controller === undefined || daemon !== undefined || services.running().length === 0)
        continue;
      const record = controller.replica.nodes.get(name);
      if (
        isCibNodeDaemonStopped(record) &&
        !isCibNodeDown(record) &&
        leftActiveWarnings(controller).length === 0
      )
        world.report(
          'unreported',
          `${name} has left with active resources, but the status on ${node} does not show that`,
        );
    }
  });
}

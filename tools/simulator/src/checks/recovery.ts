/** Checks that the cluster acts only on proof: a node counts as down, and its resources are recovered, only if it was off. */
import type { FenceHistoryEntry } from '@holdfast/controller';
import type { OwnershipLimit, World } from '@holdfast/world';
import { usesSbd } from '../cluster/sbd.ts';
import {
  type ClusterDesign,
  hasLastManStanding,
  isFencedByWatchdog,
  isPlainPair,
  waitsForAll,
} from '../scenario/scenario.ts';

/**
 * Reports `fenced-before-recovered` if a resource that a node lost with its power is started or promoted elsewhere
 * without proof. No harm is done in that run, but the cluster could not have known that.
 */
export function watchRecovery(
  world: World,
  limits: ReadonlyMap<string, OwnershipLimit>,
  isWaived: () => boolean,
): void {
  const losses = new Map<string, { readonly node: string; readonly at: number }>();
  /** The latest time at which each node is known to have been off, or at which its current daemon started. */
  const knownAt = new Map<string, number>();
  const know = (node: string, at: number): void =>
    void knownAt.set(node, Math.max(at, knownAt.get(node) ?? -1));
  world.on('powered-off', ({ node, active, promoted }) => {
    for (const resource of [...active.filter((each) => !limits.has(each)), ...promoted])
      losses.set(resource, { node, at: world.now() });
  });
  world.on('confirmed-off', ({ node, at }) => {
    know(node, at);
  });
  world.on('membership', ({ node, membership: { members } }) => {
    for (const { id, name, daemon } of world.hosts)
      if (daemon !== undefined && name !== node && members.includes(id))
        know(name, daemon.startedAt);
  });
  const check = (node: string, resource: string): void => {
    const loss = losses.get(resource);
    losses.delete(resource);
    if (
      loss === undefined ||
      loss.node === node ||
      (knownAt.get(loss.node) ?? -1) >= loss.at ||
      isWaived()
    )
      return;
    const text = `${resource} is recovered on ${node}, but ${loss.node}, which lost power at ${loss.at} ms, has been neither confirmed off nor seen to restart`;
    world.report('fenced-before-recovered', text);
  };
  world.on('service-started', ({ node, resource }) => {
    if (!limits.has(resource)) check(node, resource);
  });
  world.on('service-promoted', ({ node, resource }) => {
    check(node, resource);
  });
}

/** Returns true if a partition of two nodes and a newly started majority can be quorate at the same time. */
function allowsTwoQuorums(cluster: ClusterDesign): boolean {
  return (
    isPlainPair(cluster) ||
    (cluster.nodes >= 5 && hasLastManStanding(cluster) && !waitsForAll(cluster))
  );
}

/** Returns a map that always holds the time of each service's latest start, by "NODE RESOURCE". */
function watchServiceStarts(world: World): ReadonlyMap<string, number> {
  const times = new Map<string, number>();
  world.on('service-started', ({ node, resource }) =>
    times.set(`${node} ${resource}`, world.now()),
  );
  return times;
}

/** Returns a function that tells whether a node's ring has gained a member since a given time. */
function watchRejoins(world: World): (node: string, since: number) => boolean {
  const [sizes, times] = [new Map<string, number>(), new Map<string, number>()];
  world.on('membership', ({ node, membership: { members } }) => {
    if (members.length > (sizes.get(node) ?? 0)) times.set(node, world.now());
    sizes.set(node, members.length);
  });
  return (node, since) => (times.get(node) ?? 0) > since;
}

/**
 * Reports `false-confirmation` if fencing succeeds although the target has run a service the whole time or, with power
 * devices, although it has had power the whole time.
 */
export function watchConfirmations(
  world: World,
  cluster: ClusterDesign,
  isWaived: () => boolean,
): void {
  const activeSince = watchServiceStarts(world);
  const poweredSince = new Map<string, number>();
  world.on('powered-on', ({ node }) => poweredSince.set(node, world.now()));
  const hasRejoinedSince = watchRejoins(world);
  const beganAt = new Map<string, number>();
  const judged = new Set<string>();
  const seen = new WeakSet<FenceHistoryEntry>();
  const judge = (entry: FenceHistoryEntry): void => {
    const began = beganAt.get(entry.id) ?? world.now();
    beganAt.set(entry.id, began);
    if (entry.state !== 'done' || entry.action === 'on' || judged.has(entry.id)) return;
    judged.add(entry.id);
    checkConfirmation(entry, began);
  };
  const checkConfirmation = (
    { target, devices, isConfirmedByHand: isByHand = false }: FenceHistoryEntry,
    began: number,
  ): void => {
    const isByPower = devices.some((device) =>
      world.hardware.wiring.plugs.some((plug) => plug.device === device),
    );
    if (isByPower && world.host(target).isPowered() && (poweredSince.get(target) ?? 0) < began)
      world.report(
        'false-confirmation',
        `${target} counts as fenced by ${devices.join(' and ')}, but has not lost power`,
      );
    if (!isByPower && !isByHand && isFencedByWatchdog(cluster) && allowsTwoQuorums(cluster))
      world.report(
        'false-confirmation',
        `${target} counts as reset by its watchdog, although two partitions can be quorate`,
      );
    if (isByPower || !isObsoleteMessage(target, began)) checkSurvivors(target, began);
  };
  // A node that has rejoined need not read its SBD slot in time. The cluster ignores the result in that case.
  const isObsoleteMessage = (target: string, began: number): boolean =>
    usesSbd(cluster) && hasRejoinedSince(target, began);
  const checkSurvivors = (target: string, began: number): void => {
    const survivor = world
      .host(target)
      .services.active()
      .find((each) => (activeSince.get(`${target} ${each}`) ?? 0) < began);
    if (survivor !== undefined && !isWaived())
      world.report(
        'false-confirmation',
        `${target} counts as fenced, but ${survivor} has been running there since before the fencing began`,
      );
  };
  world.on('stepped', ({ machine }) => {
    for (const entry of machine.controller.replica.fences) {
      if (!seen.has(entry)) judge(entry);
      seen.add(entry);
    }
  });
}

/**
 * Checks when a node of a pair resumes alone (`docs/internals/decisions/0022-resuming-alone.md`). After a reboot, it
 * gives its peer time, spares a peer in maintenance, and fences it. A node that ran last stores that, and does resume.
 */
import { clusterOption } from '@holdfast/cib';
import type { ControllerState } from '@holdfast/controller';
import type { Daemon, Host, World } from '@holdfast/world';
import type { Waivers } from '../run/waivers.ts';
import { type ClusterDesign, hasArbitrator } from '../scenario/scenario.ts';
import { hasClaimOnDisk } from './resume-records.ts';
import { Stopwatch } from './stopwatch.ts';
import { isNodeInState } from './taken-out.ts';

const POLL_MS = 1000;
const BOOT_DIFFERENCE_MS = 20_000;
/** Time for a write that is repeated after a failure, or for the order to resume. */
const SLACK_MS = 15_000;

type Pair = { readonly host: Host; readonly peer: Host; readonly controller: ControllerState };

export function watchResumptions(world: World, cluster: ClusterDesign, waivers: Waivers): void {
  /** The nodes that have had quorum since their boot, and the daemons that have had it. */
  const quorate = new Set<string>();
  const daemons = new WeakSet<Daemon>();
  const judged = new WeakSet<object>();
  const report = (node: string, why: string | undefined): void => {
    if (why !== undefined && !waivers.has('one-quorum'))
      world.report('wrong-resume', `${node} resumes, although ${why}`);
  };
  world.on('powered-off', ({ node }) => quorate.delete(node));
  world.on('stepped', ({ node, machine: { controller } }) => {
    const { wait } = controller.resume;
    if (wait === undefined) return;
    const host = world.host(node);
    report(node, whyGroundIsVoid(host, controller, quorate.has(node)));
    if (wait.ground !== 'same-boot' || wait.phase !== 'waiting' || judged.has(wait)) return;
    judged.add(wait);
    report(node, whySameBootIsUnsafe(controller, cluster, wait.until - host.now()));
  });
  world.on('stepped', ({ node, machine: { controller } }) => {
    const host = world.host(node);
    const { daemon } = host;
    if (controller.quorum.kind !== 'quorate' || !daemon || daemons.has(daemon)) return;
    const pair = quorate.has(node) ? undefined : pairOf(world, host);
    if (pair !== undefined) report(node, objection(pair, world.now() - daemon.startedAt));
    daemons.add(daemon);
    quorate.add(node);
  });
  watchOmissions(world);
}

function pairOf({ hosts }: World, host: Host): Pair | undefined {
  const peer = hosts.find((each) => each !== host);
  const controller = host.daemon?.node.controller;
  return peer && controller?.resume.settings && { host, peer, controller };
}

function whyGroundIsVoid(
  host: Host,
  { resume: { wait, listing } }: ControllerState,
  hasHadQuorum: boolean,
): string | undefined {
  if (wait === undefined || wait.ground === 'timeout') return undefined;
  if (listing === 'excluded') return 'the arbitrator has excluded it';
  if (wait.ground === 'same-boot') return hasHadQuorum ? undefined : 'it has rebooted';
  if (wait.ground === 'ran-last') return hasClaimOnDisk(host) ? undefined : 'it has not run last';
  return listing === 'listed' ? undefined : 'the arbitrator does not list it';
}

/** A node that relies on not having been fenced must not race with a peer that is still running. */
function whySameBootIsUnsafe(
  { resume, witness, store }: ControllerState,
  cluster: ClusterDesign,
  waitMs: number,
): string | undefined {
  if (['watchdog', 'sbd'].includes(cluster.fencing)) return 'fencing does not cut its power';
  if (hasArbitrator(cluster) || resume.record?.isLast === true || witness.down.size > 0)
    return undefined;
  if (resume.settings?.policy === 'safe' && resume.record?.hasPrecedence !== true)
    return 'its peer may have the precedence';
  return waitMs < clusterOption(store.configuration, 'stonith-timeout')
    ? 'its peer may still be fencing it'
    : undefined;
}

/** Judges the first quorum after a boot. `waitedMs` is the age of the daemon. */
function objection({ host, peer, controller }: Pair, waitedMs: number): string | undefined {
  const { resume, witness, store } = controller;
  if ((resume.resumedOn ?? 'timeout') === 'timeout') return undefined;
  if (waitedMs < Math.min(clusterOption(store.configuration, 'resume-delay'), BOOT_DIFFERENCE_MS))
    return `its peer has had only ${waitedMs} ms to appear`;
  if (witness.fences.get(peer.name)?.by === 'human') return undefined;
  if (witness.down.has(peer.name)) return 'it will not fence its peer';
  const cutsPower = resume.settings?.powerSwitched.includes(peer.name) === true;
  return cutsPower && isNodeInState(host, peer, 'maintenance')
    ? 'its peer is in maintenance'
    : undefined;
}

function lacksClaim({ host, peer, controller }: Pair): boolean {
  const { view, quorum, witness, leavingSince } = controller;
  const isAlone = view.kind === 'agreed' && view.authoritative && view.members.length === 1;
  const isLast = isAlone && quorum.kind === 'quorate' && witness.down.has(peer.name);
  return isLast && leavingSince === undefined && !hasClaimOnDisk(host);
}

/** Maintenance of the whole cluster also protects a peer that has left cleanly. */
function isTakenOut({ host, peer, controller: { replica, store } }: Pair): boolean {
  const hasLeft = replica.departed.includes(peer.name);
  return (
    isNodeInState(host, peer, 'maintenance') ||
    (hasLeft && clusterOption(store.configuration, 'maintenance-mode'))
  );
}

/** `stored` is the record that the daemon has found at its start. */
function waitsInVain(pair: Pair, stored: Host['disk']['resume']): boolean {
  const { peer, controller } = pair;
  const { quorum, resume, leavingSince, config } = controller;
  if (quorum.kind !== 'inquorate' || quorum.count.isOnlyWaiting !== true) return false;
  if (typeof stored !== 'object' || stored.isDismissed === true) return false;
  const hasGround =
    config.quorumDevice === undefined
      ? stored.isLast && stored.peerPolicy !== 'never'
      : resume.listing === 'listed';
  const mayFence = resume.settings?.canKeepPeerOff && !isTakenOut(pair);
  return hasGround && mayFence === true && peer.daemon === undefined && leavingSince === undefined;
}

function watchOmissions(world: World): void {
  const stopwatch = new Stopwatch(world, POLL_MS);
  const found = new Map<string, Host['disk']['resume']>();
  world.on('daemon-started', ({ node }) => found.set(node, world.host(node).disk.resume));
  world.on('membership', ({ node, membership }) => {
    if (membership.members.length > 1) found.delete(node);
  });
  const poll = (): void => {
    for (const host of world.hosts) {
      const pair = host.daemon?.isCurrent() === true ? pairOf(world, host) : undefined;
      if (pair === undefined || !host.disk.isHealthy()) continue;
      const since = `${host.name} ${host.daemon?.startedAt}`;
      if (stopwatch.heldMs(`claim of ${since}`, lacksClaim(pair)) > SLACK_MS)
        world.report('missed-resume', `${host.name} has not stored that it runs last`);
      const delayMs = clusterOption(pair.controller.store.configuration, 'resume-delay');
      if (
        stopwatch.heldMs(`wait of ${since}`, waitsInVain(pair, found.get(host.name))) >
        delayMs + SLACK_MS
      )
        world.report('missed-resume', `${host.name} does not resume, although it has run last`);
    }
    world.queue.after(POLL_MS, poll);
  };
  poll();
}

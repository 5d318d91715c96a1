/**
 * Tracks the shared disks that each node monitors, as announced in its offer, and determines the effect on the node's
 * resources.
 */
import { type NodeName, nodeName } from '@holdfast/base';
import { type CibStatus, clusterOption, isCibNodeDaemonStopped } from '@holdfast/cib';
import {
  checkSbdWatch,
  type FenceAgentRun,
  type FencingConfig,
  isSbdFenceDevice,
  readFencingConfig,
  type SbdAnnouncement,
  type SbdWatchFinding,
} from '@holdfast/fencing';
import type { ReplicatedSbdAnnouncement, ViewOffer } from '../commands.ts';
import { type ControllerState, nodeNameOf } from '../state.ts';
import type { ReplicatedState } from '../view/replica.ts';

const NO_DISKS: SbdAnnouncement = { watched: [], named: [] };

/** Records the SBD announcements in the offers. */
export function recordSbdAnnouncements(
  replica: ReplicatedState,
  offers: ReadonlyMap<NodeName, ViewOffer>,
): void {
  for (const { knownSbd } of offers.values())
    for (const [name, announced] of Object.entries(knownSbd))
      if (!replica.sbd.has(nodeName(name))) replica.sbd.set(nodeName(name), announced);
  for (const [name, { sbd, watchdogMs, incarnation }] of offers) {
    const announced = sbd ?? (watchdogMs === null ? undefined : NO_DISKS);
    if (announced === undefined) replica.sbd.delete(name);
    else replica.sbd.set(name, { ...announced, incarnation });
  }
}

/** Clears the announcement of a node whose daemon has left, because the node no longer reads its slot. */
export function withdrawSbdAnnouncement(replica: ReplicatedState, name: NodeName): void {
  replica.sbd.set(name, { ...NO_DISKS, incarnation: replica.incarnations.get(name) ?? '' });
}

/**
 * Merges the announcements in a snapshot instead of replacing the local ones, because the sender may not have
 * received them all.
 */
export function mergeSbdAnnouncements(
  replica: ReplicatedState,
  snapshot: Readonly<Record<string, ReplicatedSbdAnnouncement>>,
): void {
  for (const [name, announced] of Object.entries(snapshot)) {
    const own = replica.sbd.get(nodeName(name));
    const isWithdrawn = own?.incarnation === announced.incarnation && own.watched.length === 0;
    if (!isWithdrawn && replica.incarnations.get(nodeName(name)) === announced.incarnation)
      replica.sbd.set(nodeName(name), announced);
  }
}

/** Returns the announcement of the node's last known daemon, or undefined if that daemon made none. */
export function sbdAnnouncementOf(
  { replica }: ControllerState,
  name: NodeName,
): SbdAnnouncement | undefined {
  const announced = replica.sbd.get(name);
  const incarnation = replica.incarnations.get(name) ?? announced?.incarnation;
  return announced?.incarnation === incarnation ? announced : undefined;
}

function configWithSbd({ store: { configuration } }: ControllerState): FencingConfig | undefined {
  const config = readFencingConfig(configuration);
  const isUsed =
    config.devices.some(isSbdFenceDevice) && clusterOption(configuration, 'stonith-enabled');
  return isUsed ? config : undefined;
}

/** Returns the nodes, present or absent, that cannot be fenced by an SBD device configured for them. */
export function sbdWatchFindings(state: ControllerState): ReadonlyMap<NodeName, SbdWatchFinding> {
  const findings = new Map<NodeName, SbdWatchFinding>();
  const config = state.replica.sbd.size === 0 ? undefined : configWithSbd(state);
  if (config === undefined) return findings;
  const members = state.replica.seniority.flatMap(
    (id) => sbdAnnouncementOf(state, nodeNameOf(state, id)) ?? [],
  );
  for (const name of state.config.names.values()) {
    const watched = sbdAnnouncementOf(state, name)?.watched;
    // A node that has left is reported together with its active resources.
    if (watched === undefined || isCibNodeDaemonStopped(state.replica.nodes.get(name))) continue;
    const hasWatchdog = state.replica.watchdogs.has(name);
    const finding = checkSbdWatch(config, { name, watched, hasWatchdog }, members);
    if (finding.problems.length > 0) findings.set(name, finding);
  }
  return findings;
}

/**
 * Returns true if no member can be fenced and no operator has asked to fence the target. Such a partition cannot take
 * over any resource, so fencing would only reset a node that is still providing the service.
 */
export function isSbdFencePointless(state: ControllerState, target: NodeName): boolean {
  const { fences, seniority } = state.replica;
  if (fences.some((each) => each.target === target && each.state === 'pending' && each.byHand))
    return false;
  const findings = sbdWatchFindings(state);
  return seniority.every((id) => findings.get(nodeNameOf(state, id))?.isUnfenceable === true);
}

/** Adds to the run of an SBD agent the disks that its target watches, or the reason why the agent must not run. */
export function withWatchedSbdDisks(state: ControllerState, run: FenceAgentRun): FenceAgentRun {
  if (!isSbdFenceDevice(run)) return run;
  if (run.isDrill !== true && isSbdFencePointless(state, run.target)) {
    const sbdRefusal = `no node in this partition is monitoring the shared disks, so none could take over from ${run.target}; correct /etc/holdfast/sbd on this node and restart Holdfast`;
    return { ...run, sbdRefusal };
  }
  const announced = sbdAnnouncementOf(state, run.target);
  return announced === undefined ? run : { ...run, sbdWatched: announced.watched };
}

/** Marks unfenceable members as being in standby. The attribute is not stored, so no command can clear it. */
export function withUnfenceableInStandby(state: ControllerState, status: CibStatus): CibStatus {
  const findings = sbdWatchFindings(state);
  if (findings.size === 0) return status;
  const nodes = status.nodes.map((node) =>
    node.inCluster === true && findings.get(node.name)?.isUnfenceable === true
      ? { ...node, transientAttributes: { ...node.transientAttributes, standby: 'on' } }
      : node,
  );
  return { ...status, nodes };
}

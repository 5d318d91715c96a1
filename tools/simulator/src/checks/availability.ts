/**
 * Checks that a single failure of a settled cluster costs only what it must: the failed node, or one side of a split.
 * Steps that the manual describes as harmless may accompany the failure. Any other step ends the check until the
 * cluster has settled again. A node that `crm fence race` has named as a survivor of the split must not go down.
 */
import { readNodeFenceRace } from '@holdfast/node';
import type { World } from '@holdfast/world';
import { arbitratorTimeoutMs } from '../cluster/corosync-conf.ts';
import {
  type ClusterDesign,
  isMajority,
  isPlainPair,
  nodeNames,
  type Step,
  votesOf,
  waitsForAll,
} from '../scenario/scenario.ts';
import { TICKET_ACTIONS } from '../steps/ticket-actions.ts';
import { hasUnreadFencingMessage } from './sbd.ts';
import { isEveryNodeSwitchedOff } from './unattended.ts';

type Episode = {
  /** The sets of nodes that the failure may cost. All nodes that go down must be in one of them. */
  affordable: readonly (readonly string[])[] | undefined;
  hasOutage: boolean;
  /** Whether a device may lose requests, so that the node without the delay may win a split. */
  hasLossyDevice: boolean;
  /** The nodes that survive the split according to the forecast. */
  survivors?: readonly string[];
  readonly victims: Set<string>;
};

/** A freeze that has ended this long before a silence still counts as a part of it. */
const THAW_MS = 3000;

export const NODE_FAILURES: readonly string[] = ['unplug', 'panic', 'crash-daemon', 'freeze'];
export const HARMLESS_KINDS: readonly string[] = [
  'write',
  'drill',
  'device-speed',
  'set-transient-attribute',
  'cleanup',
  'second-cluster',
];

/** Returns true if a priority delay need not protect the preferred node, because clones share the priorities. */
function hasOpenPriorities({ delay, resources }: ClusterDesign): boolean {
  return (
    delay?.style === 'priority' &&
    (resources.some(({ kind }) => kind === 'promotable') ||
      resources.every(({ kind }) => kind === 'clone'))
  );
}

/** Such a node boots into a partition of its own, and fences the survivor. */
function fencesBack(cluster: ClusterDesign): boolean {
  return (
    isPlainPair(cluster) &&
    (!waitsForAll(cluster) || cluster.properties['no-quorum-policy'] === 'ignore')
  );
}

/** With unequal votes, the other nodes may lose quorum as well. */
function costOfNodeFailure(
  cluster: ClusterDesign,
  node: string,
  others: readonly string[],
): Episode['affordable'] {
  // `2nodelms` may prefer the failed node while that is still connected (T7.44), and the survivor then resets itself.
  if (cluster.arbitrator === '2nodelms' && cluster.watchdogMs !== undefined) return undefined;
  return cluster.votes === undefined || isMajority(cluster, others) ? [[node]] : undefined;
}

export class AvailabilityChecker {
  readonly #world: World;
  readonly #cluster: ClusterDesign;
  #episode: Episode | undefined;
  #thawedAt = -Infinity;

  constructor(world: World, cluster: ClusterDesign) {
    this.#world = world;
    this.#cluster = cluster;
    world.on('powered-off', ({ node }) => {
      this.#onDown(node);
    });
    world.on('note', ({ note }) => {
      if (note.event === 'frozen') this.#thawedAt = world.now();
    });
  }

  /** Starts an episode. The cluster must be idle, with no fault in effect. */
  onSettled(): void {
    // Such a command cannot be recalled, and the outage that it will cause belongs to the previous failure.
    if (hasUnreadFencingMessage(this.#world) || this.#world.devices.hasPendingOff()) return;
    this.#episode = {
      affordable: undefined,
      hasOutage: false,
      hasLossyDevice: false,
      victims: new Set(),
    };
  }

  onStep(step: Step, node: string): void {
    const episode = this.#episode;
    if (episode === undefined || this.#isTolerated(step, episode)) return;
    episode.affordable =
      episode.affordable === undefined ? this.#costOf(step, node, episode) : undefined;
    if (episode.affordable === undefined) this.#episode = undefined;
  }

  /** An exercise has its own expectations of which nodes go down. */
  onExercises(): void {
    this.#episode = undefined;
  }

  /** An operator who switches an outlet on before a fencing race is decided may change its winner. */
  onManualSwitch(): void {
    if (this.#episode?.victims.size === 0) this.#episode = undefined;
  }

  #isTolerated({ kind, forMs = 0, target = '', value }: Step, episode: Episode): boolean {
    if (kind === 'device') return this.#isDeviceFaultTolerated(target, value, episode);
    const isFirstOutage =
      kind === 'restart-arbitrator' &&
      value === undefined &&
      forMs < arbitratorTimeoutMs(this.#cluster) &&
      !episode.hasOutage;
    episode.hasOutage ||= isFirstOutage;
    return HARMLESS_KINDS.includes(kind) || kind in TICKET_ACTIONS || isFirstOutage;
  }

  #isDeviceFaultTolerated(target: string, fault: Step['value'], episode: Episode): boolean {
    const isLossy = fault === 'unreliable' && episode.affordable === undefined;
    const isDeadBmc =
      fault === 'silent' &&
      target.startsWith('bmc') &&
      this.#cluster.fencing.startsWith('bmc-then');
    // With the default timeouts, a dead BMC holds its level for longer than the other node's delay.
    episode.hasLossyDevice ||= isLossy || (isDeadBmc && this.#cluster.delay?.mistake !== undefined);
    return isLossy || isDeadBmc;
  }

  /** Returns the sets of nodes that the step may cost, or undefined if the design makes no promise about it. */
  #costOf({ kind, groups = [] }: Step, node: string, episode: Episode): Episode['affordable'] {
    const cluster = this.#cluster;
    const all = nodeNames(cluster);
    if (cluster.properties['no-quorum-policy'] === 'ignore' && !isPlainPair(cluster))
      return undefined;
    if (fencesBack(cluster) && ['split', 'isolate'].includes(kind)) return [all];
    if (isPlainPair(cluster) && !waitsForAll(cluster)) return undefined;
    const others = all.filter((each) => each !== node);
    if (NODE_FAILURES.includes(kind)) return costOfNodeFailure(cluster, node, others);
    if (kind !== 'split' && kind !== 'isolate') return undefined;
    const sides = kind === 'split' ? groups : [[node], others];
    return this.#costOfSplit(sides, episode);
  }

  /** Such a node cannot tell when its peer began to count the delay, so it lets the peer go first. */
  #hasJustThawed(): boolean {
    const { tokenMs = 0, consensusMs = 0 } = this.#world.hosts[0]?.daemon?.settings.ring ?? {};
    return this.#world.now() - this.#thawedAt < 2 * (tokenMs + consensusMs) + THAW_MS;
  }

  #forecastSurvivors([side = []]: readonly (readonly string[])[]): readonly string[] {
    const daemon = this.#world.hosts[0]?.daemon;
    if (daemon === undefined) return [];
    const { tokenMs, consensusMs } = daemon.settings.ring;
    const { cuts } = readNodeFenceRace(daemon.node, tokenMs + consensusMs, daemon.machine.wallMs());
    const key = side.toSorted().join();
    const cut = cuts.find(({ sides }) => sides.some((each) => each.toSorted().join() === key));
    return cut?.isSafe === true ? cut.survivors : [];
  }

  #costOfSplit(sides: readonly (readonly string[])[], episode: Episode): Episode['affordable'] {
    const cluster = this.#cluster;
    if (isPlainPair(cluster) && this.#hasJustThawed()) return sides;
    episode.survivors = this.#forecastSurvivors(sides);
    if (isPlainPair(cluster)) return this.#costOfPairSplit(sides, episode);
    const minority = sides.filter((side) => 2 * votesOf(cluster, side) < votesOf(cluster));
    if (cluster.arbitrator === 'lms') return sides;
    if (minority.length > 0) return minority;
    return cluster.arbitrator !== undefined || 'auto_tie_breaker' in cluster.quorum
      ? sides
      : undefined;
  }

  #costOfPairSplit(sides: readonly (readonly string[])[], episode: Episode): Episode['affordable'] {
    const cluster = this.#cluster;
    const { delay } = cluster;
    // Stickiness can keep the services, and with them the priority, away from the preferred node.
    const hasMoved =
      delay?.style === 'priority' && this.#world.host(delay.node).services.running().length === 0;
    if (episode.hasLossyDevice || hasOpenPriorities(cluster) || hasMoved) return sides;
    return [nodeNames(cluster).filter((each) => each !== cluster.delay?.node)];
  }

  #onDown(node: string): void {
    if (this.#episode === undefined) return;
    const { affordable = [], victims, survivors = [], hasLossyDevice, hasOutage } = this.#episode;
    if (survivors.includes(node) && !hasLossyDevice && !hasOutage)
      this.#world.report('wrong-forecast', `${node} went down, but was to survive the split`);
    const lost = [...victims.add(node)];
    if (isEveryNodeSwitchedOff(this.#world))
      this.#world.report('one-survivor', 'one failure has switched off every node');
    if (affordable.some((nodes) => lost.every((each) => nodes.includes(each)))) return;
    const allowed = affordable.map((nodes) => nodes.join(' and ')).join(', or ');
    this.#world.report(
      'one-survivor',
      `${lost.join(' and ')} went down, but the failure may cost ${allowed === '' ? 'no node' : `only ${allowed}`}`,
    );
  }
}

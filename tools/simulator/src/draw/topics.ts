/**
 * The topics of the search. Most mechanisms exist only in some designs, and react to only a few kinds of steps, so
 * independent draws rarely exercise them. A topic combines such designs with such steps, but prescribes no order.
 */
import { usesSbd } from '../cluster/sbd.ts';
import {
  type ClusterDesign,
  hasArbitrator,
  isFencedByWatchdog,
  isPlainPair,
  type Moment,
  waitsForAll,
} from '../scenario/scenario.ts';
import { independentService } from '../steps/configuration-actions.ts';

/** A kind of step, and the value that it has in this topic. Without a value, the kind draws one. */
export type Choice = string | readonly [kind: string, value: string];

export type Topic = {
  /** The number of seeds that have this topic in each round through the styles. */
  readonly share: number;
  readonly suits: (cluster: ClusterDesign) => boolean;
  /** The steps that create the background of an episode. */
  readonly conditions: readonly Choice[];
  /** The steps that begin an episode. */
  readonly causes: readonly Choice[];
  /** The steps that follow, either after a pause or at one of `moments`. */
  readonly sequels: readonly Choice[];
  readonly moments: readonly Moment[];
  /** If set, an episode has one sequel, which follows its moment within this time. */
  readonly raceMs?: number;
};

export const TOPICS: Readonly<Record<string, Topic>> = {
  /** A daemon stops while the cluster does not manage its resources. */
  departures: {
    share: 2,
    suits: (cluster) => cluster.nodes <= 3 && independentService(cluster) !== undefined,
    conditions: ['maintenance', 'maintenance', 'maintenance', 'unmanage', 'node-maintenance'],
    causes: ['stop-daemon'],
    sequels: ['refresh', 'refresh', 'cleanup', 'rename', 'delete-node', 'isolate', 'crash-daemon'],
    moments: ['decision', 'decision', 'leave', 'view-agreed'],
  },
  /** The cluster relies on a lost node to reset itself. */
  watchdogs: {
    share: 2,
    suits: (cluster) => cluster.fencing === 'watchdog',
    conditions: ['maintenance', ['no-quorum-policy', 'ignore'], 'change-reset-wait'],
    causes: ['isolate', 'isolate', 'split', 'disconnect', 'disconnect', 'stop-daemon'],
    sequels: ['stop-daemon', 'fence', 'memberships', 'crash-daemon', 'panic', 'freeze'],
    moments: ['view-change', 'view-agreed'],
  },
  /** Nodes go down and return while others are absent. */
  returns: {
    share: 2,
    suits: (cluster) => cluster.nodes >= 3 && !isFencedByWatchdog(cluster),
    conditions: ['disk-full', 'disk-read-only', 'disk-slow'],
    causes: ['unplug', 'isolate', 'stop-daemon'],
    sequels: ['memberships', 'memberships', 'isolate', 'panic', 'stop-daemon', 'write'],
    moments: ['view-agreed', 'flush', 'fence', 'fence-confirmed'],
  },
  /** Nodes leave one after the other, and the expected votes follow them. */
  downscaling: {
    share: 2,
    suits: ({ quorum }) => 'allow_downscale' in quorum,
    conditions: ['stop-daemon', 'stop-daemon', 'unplug'],
    causes: ['stop-daemon'],
    sequels: ['stop-daemon', 'stop-daemon', 'memberships', 'panic', 'expect-votes', 'unblock'],
    moments: ['leave', 'view-change', 'boot'],
  },
  /** Requests and faults arrive while the members are reading corosync.conf. */
  'reload-races': {
    share: 1,
    suits: () => true,
    conditions: ['reload', 'stop-daemon'],
    causes: ['reload'],
    sequels: ['reload', 'reload', 'restart-daemon', 'isolate', 'freeze'],
    moments: ['reread'],
    raceMs: 1,
  },
  /** An address or a guest has to start while the clients' network is not ready. */
  'late-networks': {
    share: 1,
    suits: ({ clientLinks }) => clientLinks !== undefined,
    conditions: ['client-dhcp-down', 'client-dhcp-down', 'client-switch-off'],
    causes: ['blackout', 'blackout', 'standby'],
    sequels: ['standby', 'client-unplug', 'client-lose-address', 'unmanage'],
    moments: ['start', 'view-agreed'],
  },
  /** A node of a pair starts without its peer, which may have newer data. */
  'stale-starts': {
    share: 2,
    suits: (cluster) => isPlainPair(cluster) && !waitsForAll(cluster),
    conditions: ['standby'],
    causes: ['unplug', 'stop-daemon'],
    sequels: ['write', 'write', 'write', 'swap-power', 'swap-power', 'blackout'],
    moments: ['decision', 'commit'],
  },
  'shared-disks': {
    share: 1,
    suits: usesSbd,
    conditions: ['wrong-sbd-file', 'wrong-sbd-file', 'cut-from-disk', 'fail-disk'],
    causes: ['isolate', 'split', 'move'],
    sequels: ['isolate', 'panic', 'cut-from-disk', 'crash-daemon', 'standby'],
    moments: ['view-change', 'fence'],
  },
  arbitration: {
    share: 2,
    suits: hasArbitrator,
    conditions: [
      ['device', 'silent'],
      'cut-from-arbitrator',
      'second-cluster',
      'heuristics',
      'standby',
      'reload',
    ],
    causes: ['split', 'split', 'isolate', 'disconnect'],
    sequels: [
      'restart-arbitrator',
      'restart-arbitrator',
      'reset-arbitrator-connection',
      'damage-arbitrator-message',
      'reload',
      'cut-from-arbitrator',
    ],
    moments: ['view-change', 'view-agreed', 'decision'],
  },
  /** A node is fenced while some of its devices are unusable, in any form of the configuration. */
  levels: {
    share: 2,
    suits: (cluster) => cluster.fenceForms !== undefined && /then|dual/.test(cluster.fencing),
    conditions: ['device', 'stop-device', 'stop-device', 'cut-from-devices', 'change-reset-wait'],
    causes: ['isolate', 'freeze', 'crash-daemon', 'fence'],
    sequels: ['device', 'stop-device', 'change-device', 'drill', 'memberships', 'restart-daemon'],
    moments: ['view-agreed', 'fence', 'fence'],
  },
  /** A daemon dies while an agent is running. */
  interruptions: {
    share: 2,
    suits: (cluster) => cluster.nodes <= 3 && cluster.watchdogMs === undefined,
    conditions: [['device', 'silent']],
    causes: ['standby', 'move', 'ban', 'crash-service'],
    sequels: ['restart-daemon', 'restart-daemon', 'restart-daemon', 'standby', 'ban'],
    moments: ['start', 'start', 'start', 'promote', 'stop', 'migration'],
  },
  /** Requests and faults arrive while the last messages of a leaving node are in transit. */
  'departure-races': {
    share: 1,
    suits: (cluster) => cluster.nodes === 2 && independentService(cluster) !== undefined,
    conditions: ['maintenance'],
    causes: ['stop-daemon'],
    sequels: ['refresh', 'refresh', 'refresh', 'cleanup', 'rename', 'isolate'],
    moments: ['transition'],
    raceMs: 1,
  },
};

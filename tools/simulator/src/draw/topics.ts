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
  /** If set, the cluster has this long to adapt to a condition, which then lasts for the whole, longer episode. */
  readonly leadMs?: number;
  /** The node that the sequels prefer. The default is the node that the cause prefers. */
  readonly sequelNode?: string;
};

/** The survivor of a pair fails too, and a node decides from its records whether it may resume. */
function resumingTopic(isArbitrated: boolean): Topic {
  return {
    share: 2,
    suits: (cluster) =>
      cluster.properties['resume-policy'] === 'safe' &&
      waitsForAll(cluster) &&
      hasArbitrator(cluster) === isArbitrated,
    conditions: ['unplug', 'stop-daemon', 'node-maintenance', 'disk-slow', ['device', 'silent']],
    causes: ['unplug', 'stop-daemon', 'split', 'split', 'split', 'blackout'],
    sequels: [
      ...['panic', 'panic', 'unplug', 'restart-daemon', 'restart-daemon', 'swap-power', 'write'],
      ...[
        'restart-daemon',
        'restart-daemon',
        'disk-slow',
        'disk-hangs',
        'disk-read-only',
        'cut-from-arbitrator',
      ],
    ],
    moments: ['view-change', 'view-agreed', 'fence', 'fence-confirmed', 'flush', 'start'],
    leadMs: 8000,
    sequelNode: '@dc',
  };
}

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
  /** A node starts or moves a resource while its port reaches nothing, although it has a carrier. */
  'cut-off-ports': {
    share: 1,
    suits: ({ nodes, clientLinks }) => nodes <= 3 && (clientLinks?.gateway ?? 'none') !== 'none',
    conditions: ['client-wrong-vlan'],
    causes: ['panic', 'restart-daemon', 'client-isolate-ports', 'client-wrong-vlan'],
    sequels: ['client-isolate-ports', 'client-gateway-down', 'stop-daemon', 'move', 'write'],
    moments: ['view-agreed', 'start'],
  },
  /** A service fails its check while nodes are absent, or an administrator is at work. */
  'failing-checks': {
    share: 3,
    suits: ({ nodes, resources }) => nodes <= 3 && resources[0]?.isChecked === true,
    conditions: [
      'stop-daemon',
      'stop-daemon',
      'unplug',
      'standby',
      'break-check',
      'cleanup',
      ['device', 'silent'],
      'cut-from-devices',
    ],
    leadMs: 15_000,
    causes: ['break-instance'],
    sequels: [
      'break-check',
      'break-instance',
      'cleanup',
      'cleanup',
      'node-maintenance',
      'unmanage',
      'maintenance',
      'stop-daemon',
      'crash-daemon',
      'freeze',
      'unplug',
    ],
    moments: ['decision', 'start'],
  },
  /** The circumstances change while a hot standby has borrowed an address. */
  loans: {
    share: 2,
    suits: ({ nodes, resources }) => nodes <= 3 && resources.some(({ hotStandby }) => hotStandby),
    conditions: [['device', 'silent'], 'cut-from-devices'],
    causes: ['freeze', 'freeze', 'unplug', 'isolate'],
    sequels: [
      'standby',
      'standby',
      'maintenance',
      'node-maintenance',
      'ban',
      'break-check',
      'stall',
    ],
    moments: ['view-agreed', 'decision'],
    sequelNode: '@dc',
  },
  resuming: resumingTopic(false),
  'arbitrated-resuming': resumingTopic(true),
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

/** The series for SBD and DRBD, mostly under the names of ha_cluster_exporter. */
import type { DrbdVolumeFacts, NodeDevices } from '@holdfast/ipc';
import { gauge, type Labels, type Metric, type Sample } from './exposition.ts';

type Counted = { readonly labels: Labels; readonly statistics: DrbdVolumeFacts['statistics'] };

/** Each row has the metric's suffix, the name that `drbdsetup` uses, and the help text. */
type Statistic = readonly [suffix: string, name: string, help: string];

const VOLUME_STATISTICS: readonly Statistic[] = [
  ['written', 'written', 'KiB written to the local disk.'],
  ['read', 'read', 'KiB read from the local disk.'],
  ['al_writes', 'al-writes', 'Updates of the activity log.'],
  ['bm_writes', 'bm-writes', 'Updates of the bitmap.'],
  ['upper_pending', 'upper-pending', 'Requests that DRBD has not completed.'],
  ['lower_pending', 'lower-pending', 'Requests that the local disk has not completed.'],
];

const PEER_STATISTICS: readonly Statistic[] = [
  ['connections_sync', 'percent-in-sync', 'The percentage of the volume that is in sync.'],
  ['connections_received', 'received', 'KiB received from the peer.'],
  ['connections_sent', 'sent', 'KiB sent to the peer.'],
  ['connections_pending', 'pending', 'Requests that the peer has not acknowledged.'],
  ['connections_unacked', 'unacked', 'Requests of the peer that have not been acknowledged.'],
];

export function sbdMetrics({ watchdog, sbd }: NodeDevices): readonly Metric[] {
  const timeouts = sbd.flatMap(({ path: device }): readonly Sample[] => [
    [{ device, type: 'watchdog' }, (watchdog?.timeoutMs ?? 0) / 1000],
    [{ device, type: 'msgwait' }, (watchdog?.msgwaitMs ?? 0) / 1000],
  ]);
  const devices = sbd.map(({ path, isReadable }): Sample => [
    { device: path, status: isReadable ? 'healthy' : 'unhealthy' },
    1,
  ]);
  return [
    gauge('ha_cluster_sbd_devices', 'The SBD disks of this node.', devices),
    gauge('ha_cluster_sbd_timeouts', 'The SBD timeouts in seconds.', timeouts),
    gauge('holdfast_watchdog_armed', 'Whether this node has an armed watchdog.', watchdog !== null),
  ];
}

export function drbdMetrics(all: readonly DrbdVolumeFacts[]): readonly Metric[] {
  const volumes = all.map((each) => ({
    ...each,
    labels: { resource: each.resource, volume: each.volume },
  }));
  const peers = volumes.flatMap(({ labels, peers: own }) =>
    own.map((peer) => ({ ...peer, labels: { ...labels, peer_node_id: peer.id } })),
  );
  return [
    gauge(
      'ha_cluster_drbd_resources',
      'The DRBD volumes of this node.',
      volumes.map(({ labels, role, disk }) => [
        { ...labels, role, disk_state: disk.toLowerCase() },
        1,
      ]),
    ),
    gauge(
      'ha_cluster_drbd_quorum',
      'Whether a volume has DRBD quorum.',
      volumes.map(({ labels, hasQuorum }) => [labels, hasQuorum]),
    ),
    gauge(
      'ha_cluster_drbd_connections',
      'The peers of each volume.',
      peers.map(({ labels, role, disk }) => [
        { ...labels, peer_role: role, peer_disk_state: disk.toLowerCase() },
        1,
      ]),
    ),
    gauge(
      'ha_cluster_drbd_split_brain',
      'Whether this copy and another each have data that the other lacks.',
      volumes.flatMap(({ labels, isSplitBrain }): readonly Sample[] =>
        isSplitBrain === undefined ? [] : [[labels, isSplitBrain]],
      ),
    ),
    gauge(
      'holdfast_drbd_in_sync',
      'Whether all copies of a volume are connected, working and identical.',
      volumes.map(({ labels, isInSync }): Sample => [labels, isInSync]),
    ),
    ...statisticMetrics(VOLUME_STATISTICS, volumes),
    ...statisticMetrics(PEER_STATISTICS, peers),
    gauge(
      'holdfast_drbd_standalone',
      'Whether DRBD has given up a connection, as it does after a split brain.',
      peers.map(({ labels, connection }) => [labels, connection === 'StandAlone']),
    ),
    ...copyMetrics(peers),
    gauge(
      'holdfast_diverged_bytes',
      'The data that a DRBD peer may not have.',
      peers.map(({ labels, statistics }) => [labels, 1024 * (statistics['out-of-sync'] ?? 0)]),
    ),
  ];
}

function copyMetrics(peers: readonly Counted[]): readonly Metric[] {
  return [
    gauge(
      'holdfast_drbd_copy_bytes_per_second',
      'The recent rate of a running resynchronization or verification.',
      samplesOf('copy-rate', peers),
    ),
    gauge(
      'holdfast_drbd_copy_remaining_seconds',
      "DRBD's estimate of the time until a resynchronization or verification ends.",
      samplesOf('copy-remaining', peers),
    ),
  ];
}

function statisticMetrics(
  table: readonly Statistic[],
  counted: readonly Counted[],
): readonly Metric[] {
  return table.map(([suffix, name, help]) =>
    gauge(`ha_cluster_drbd_${suffix}`, help, samplesOf(name, counted)),
  );
}

function samplesOf(name: string, counted: readonly Counted[]): readonly Sample[] {
  return counted.flatMap(({ labels, statistics }): readonly Sample[] => {
    const value = statistics[name];
    return value === undefined ? [] : [[labels, value]];
  });
}

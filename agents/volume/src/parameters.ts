/** The agent's parameters and the context type of its actions. */
import type { Context } from '@holdfast/agent';
import { DRBD_DISK_TIMEOUT_MS } from '@holdfast/drbd';

export const VOLUME_PARAMETERS = {
  // DRBD's own handlers look for this parameter name in the cluster configuration.
  drbd_resource: {
    type: 'string',
    required: true,
    unique: true,
    pattern: String.raw`^\w[\w.-]*$`,
    shortdesc: 'Name of the resource in drbd.conf',
    longdesc:
      'All volumes of the resource are managed. The resource must not be started at boot, so run systemctl disable drbd.',
  },
  allow_data_loss: {
    type: 'boolean',
    default: false,
    shortdesc: 'Take over even if the other node may have newer data',
    longdesc:
      'A failover can lose acknowledged writes unless drbd.conf uses protocol C, no on-congestion policy, and either "fencing resource-and-stonith" with a fence-peer handler or a majority quorum. By default, the agent adds a missing policy and its handlers to drbd.conf, and does not start a resource that has other explicit settings. If set to yes, nothing is added, and the resource is started and can fail over.',
  },
  allow_migration: {
    type: 'boolean',
    default: false,
    reloadable: true,
    shortdesc: 'Allow two primaries while a virtual machine migrates',
    longdesc:
      'If every resource that is ordered after the promotion has allow-migrate=true, a move promotes the target before the live migration and demotes the source after it. Both copies must be connected and up to date. The guest must use the device directly, with cache=none. Do not set allow-two-primaries in drbd.conf.',
  },
  disk_timeout: {
    type: 'duration',
    default: `${DRBD_DISK_TIMEOUT_MS / 1000}s`,
    reloadable: true,
    shortdesc: 'How long a disk may complete no request before it is given up',
    longdesc:
      'After this time, the primary detaches its own disk or disconnects its peer, provided that the other copy is up to date. Choose a value above the longest pause of the storage, such as a multipath failover. With 0, a disk that hangs is only reported.',
  },
} as const;

export type VolumeContext = Context<typeof VOLUME_PARAMETERS> & {
  /** The monotonic time at which every time limit of the operation ends. */
  readonly deadline?: number;
};

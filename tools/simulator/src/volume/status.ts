/** Converts the status of the simulated DRBD to the product's model, for the checks. */
import type { DrbdStatus } from '@holdfast/drbd';
import type { DrbdNodeStatus } from '@holdfast/simulated-drbd';

function isConnecting({ connection }: DrbdNodeStatus): boolean {
  return connection === 'WFConnection' || connection === 'WFReportParams';
}

export function agentStatusOf(status: DrbdNodeStatus): DrbdStatus {
  const volume = { volume: 0, isClient: false };
  const other = status.connection === 'StandAlone' ? 'StandAlone' : 'Connected';
  return {
    role: status.role,
    volumes: [{ ...volume, disk: status.disk }],
    peers: [
      {
        name: 'the peer',
        connection: isConnecting(status) ? 'Connecting' : other,
        role: status.peerRole,
        volumes: [{ ...volume, disk: status.peerDisk, outOfSyncBytes: status.outOfSyncBytes }],
      },
    ],
    ...(status.isSuspended && { suspended: 'fencing' }),
  };
}

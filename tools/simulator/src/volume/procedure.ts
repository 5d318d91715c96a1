/** The types that the parts of the volume agent's model share, and the status as the agent reads it. */
import type { DrbdStatus } from '@holdfast/drbd';
import type { DrbdNodeStatus } from '@holdfast/simulated-drbd';
import type { AgentRun } from '@holdfast/world';
import type { Replica } from './replica.ts';

export type CibadminCall = { readonly words: readonly string[]; readonly untilMs: number };

/** A procedure yields a number to sleep for that time, or a command, for whose success it then waits. */
export type Procedure<Value> = Generator<number | string | CibadminCall, Value, boolean>;

export type Context = { readonly run: AgentRun; readonly replica: Replica };

export function isConnecting({ connection }: DrbdNodeStatus): boolean {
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

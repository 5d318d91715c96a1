/** Converts the arbitrator settings in corosync.conf to the quorum device client's configuration. */
import { nodeId, sha256 } from '@holdfast/base';
import {
  confArbitratorDevice,
  confDeviceHeartbeatMs,
  type ConfNode,
  type CorosyncConf,
  type QuorumDeviceNetConf,
} from '@holdfast/corosync-conf';
import type { QdeviceClientConfig } from '@holdfast/qdevice';

/** Returns the client configuration, or undefined if there is no quorum device that this version supports. */
export function qdeviceConfig(
  { nodes, quorum, totem }: CorosyncConf,
  self: ConfNode,
): QdeviceClientConfig | undefined {
  const device = confArbitratorDevice(quorum);
  if (device?.net === undefined) return undefined;
  const { net, heuristics } = device;
  const heartbeatMs = confDeviceHeartbeatMs(device);
  return {
    server: `${net.host ?? ''} ${net.port}`,
    clusterName: totem.clusterName ?? '',
    identity: clusterIdentity(nodes),
    self: self.id,
    nodes: nodes.map(({ id }) => id),
    algorithm: net.algorithm,
    tieBreaker: tieBreakerOf(net),
    keepsActivePartition: net.keepActivePartition,
    tls: net.tls,
    heartbeatMs,
    connectTimeoutMs: net.connectTimeoutMs ?? heartbeatMs,
    heuristics: heuristics && {
      commands: heuristics.commands.map(({ name, words }) => ({ name, words })),
      intervalMs: heuristics.mode === 'on' ? heuristics.intervalMs : undefined,
      timeoutMs: heuristics.timeoutMs,
      syncTimeoutMs: heuristics.syncTimeoutMs,
    },
  };
}

/** Keeps INIT well below the server's message limit. */
const IDENTITY_ENTRIES_MAX = 256;

function clusterIdentity(nodes: readonly ConfNode[]): string {
  const digest = (text: string): string => sha256(text.toLowerCase()).slice(0, 12);
  return nodes
    .flatMap(({ id, addresses }) => addresses.map((address) => digest(`${id} ${address}`)))
    .slice(0, IDENTITY_ENTRIES_MAX)
    .join(',');
}

function tieBreakerOf({ tieBreaker }: QuorumDeviceNetConf): QdeviceClientConfig['tieBreaker'] {
  if (tieBreaker === 'highest') return { mode: 'highest' };
  return /^\d+$/.test(tieBreaker)
    ? { mode: 'node', nodeId: nodeId(Number(tieBreaker)) }
    : { mode: 'lowest' };
}

/** The arbitrator in corosync.conf, as its client wants it. */
import { nodeId } from '@holdfast/base';
import {
  confArbitratorDevice,
  confDeviceHeartbeatMs,
  type ConfNode,
  type CorosyncConf,
  type QuorumDeviceNetConf,
} from '@holdfast/corosync-conf';
import type { QdeviceClientConfig } from '@holdfast/qdevice';

/** Undefined: there is no device, or none that this version can ask. */
export function daemonQdeviceConfig(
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

function tieBreakerOf({ tieBreaker }: QuorumDeviceNetConf): QdeviceClientConfig['tieBreaker'] {
  if (tieBreaker === 'highest') return { mode: 'highest' };
  return /^\d+$/.test(tieBreaker)
    ? { mode: 'node', nodeId: nodeId(Number(tieBreaker)) }
    : { mode: 'lowest' };
}

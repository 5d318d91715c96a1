/** Converts the totem section and the node list to the ring's configuration. */
import { milliseconds } from '@holdfast/base';
import type { ConfNode, CorosyncConf } from '@holdfast/corosync-conf';
import type { RingConfig, TotemTimeouts } from '@holdfast/totem';

/** Returns the ring's configuration: its nodes, its timeouts, and the limits that the file sets explicitly. */
export function ringConfig(conf: CorosyncConf, self: ConfNode): RingConfig {
  const { totem, nodes, written } = conf;
  // Apply these limits only if they are set explicitly, because Corosync's defaults would only slow this ring down.
  const limits = {
    ...(written.has('totem.window_size') && { windowSize: totem.windowSize }),
    ...(written.has('totem.max_messages') && { maxMessages: totem.maxMessages }),
  };
  return {
    ...ringTimeoutsFromConf(conf),
    ...limits,
    failRecvConst: totem.failRecvConst,
    self: self.id,
    nodes: nodes.map(({ id }) => id),
    clusterName: totem.clusterName ?? '',
  };
}

/** Returns the ring's timeouts, as set in the file or derived from the token timeout. */
export function ringTimeoutsFromConf({ totem }: CorosyncConf): TotemTimeouts {
  return {
    tokenMs: totem.effectiveTokenMs,
    tokenRetransmitMs: totem.tokenRetransmitMs,
    holdMs: milliseconds(Math.max(1, totem.holdMs)),
    consensusMs: totem.effectiveConsensusMs,
    joinMs: totem.joinMs,
    mergeMs: totem.mergeMs,
  };
}

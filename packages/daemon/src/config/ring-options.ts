/** Derives the ring's options from the node's configuration. */
import {
  beginRingIncarnation,
  ringIncarnationFromClock,
  type RingThreadOptions,
} from '@holdfast/ring-thread';
import { milliseconds, wallClockNow } from '@holdfast/base';
import type { ConfNode, CorosyncConf } from '@holdfast/corosync-conf';
import type { RingConfig, TotemTimeouts } from '@holdfast/totem';
import { incarnationPath, type LoadedState, ringSeqPath } from '../storage/load-state.ts';
import type { DaemonPaths } from './paths.ts';
import type { DaemonConfiguration } from './node-configuration.ts';

/**
 * Returns the ring thread's options and starts a new incarnation of this node. Throws if the incarnation number
 * cannot be stored on disk.
 */
export function ringOptions(
  paths: DaemonPaths,
  configured: DaemonConfiguration,
  disk: LoadedState,
): RingThreadOptions {
  const { conf, self, addresses, links, key } = configured;
  const { totem } = conf;
  const clusterName = totem.clusterName ?? '';
  return {
    ring: ringConfig(conf, self),
    ringSeq: disk.ringSeq,
    ringSeqPath: ringSeqPath(paths.state),
    ringSeqCopy: ringSeqPath(paths.run),
    incarnation: beginRingIncarnation(
      incarnationPath(paths.state),
      ringIncarnationFromClock(wallClockNow()),
      incarnationPath(paths.run),
    ),
    clusterName,
    links,
    addresses,
    blocksUnlisted: totem.blocksUnlisted,
    checkEveryMs: totem.downcheckMs,
    key,
    wantsPriority: true,
  };
}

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

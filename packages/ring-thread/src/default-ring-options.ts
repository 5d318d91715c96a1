/** Ring options for use without a corosync.conf, in benchmarks, tests and small tools. */
import { join } from 'node:path';
import { milliseconds, nodeId, wallClockNow } from '@holdfast/base';
import { totemTimeouts } from '@holdfast/totem';
import { beginRingIncarnation, readNumberFile } from './number-files.ts';
import { ringIncarnationFromClock } from './clock-incarnation.ts';
import type { RingThreadOptions } from './options.ts';

export type DefaultRingThreadChoice = {
  /** The local node ID, starting at 1. */
  readonly self: number;
  /** Addresses indexed by link, then by node in ID order. */
  readonly addresses: readonly (readonly string[])[];
  /** The port, which is the same on every node. */
  readonly port: number;
  /** The directory in which each node stores its ring sequence number and incarnation. */
  readonly folder: string;
  readonly tokenMs: number;
  /** The shared key, or undefined to send datagrams unencrypted. */
  readonly key: Uint8Array | undefined;
};

export function defaultRingThreadOptions({
  self,
  addresses,
  port,
  folder,
  tokenMs,
  key,
}: DefaultRingThreadChoice): RingThreadOptions {
  const nodes = (addresses[0] ?? []).map((_, index) => nodeId(index + 1));
  const peers = nodes.filter((id) => id !== self);
  const at = (link: number, id: number): { address: string; port: number } => ({
    address: addresses[link]?.[id - 1] ?? '',
    port,
  });
  const clusterName = 'plain';
  const ringSeqPath = join(folder, `seq-${self}`);
  return {
    ring: {
      ...totemTimeouts({ tokenMs, nodeCount: nodes.length }),
      self: nodeId(self),
      nodes,
      clusterName,
    },
    ringSeq: readNumberFile(ringSeqPath),
    ringSeqPath,
    incarnation: beginRingIncarnation(
      join(folder, `life-${self}`),
      ringIncarnationFromClock(wallClockNow()),
    ),
    clusterName,
    links: {
      peers,
      links: addresses.map((_, link) => ({
        link,
        priority: 1,
        pingIntervalMs: milliseconds(tokenMs / 4),
        pingTimeoutMs: milliseconds(tokenMs / 2),
        pongCount: 2,
      })),
      mode: 'passive',
      datagramBytes: undefined,
      mtuIntervalMs: milliseconds(30_000),
    },
    addresses: addresses.map((_, link) => ({
      link,
      bind: at(link, self),
      peers: new Map(peers.map((id) => [id, at(link, id)])),
    })),
    blocksUnlisted: true,
    checkEveryMs: 1000,
    key,
    wantsPriority: false,
  };
}

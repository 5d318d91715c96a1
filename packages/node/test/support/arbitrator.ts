/** A mock arbitrator that claims to persist its votes. The test supplies its responses. */
import { milliseconds } from '@holdfast/base';
import { encodeQdeviceMessage, newQdeviceClient, type QdeviceMessage } from '@holdfast/qdevice';
import { controllerVoting } from '#src/state.js';
import { boot, type Cluster, feed, type Host, settle } from './cluster.ts';

const DEVICE = {
  votes: 1,
  timeoutMs: milliseconds(10_000),
  syncTimeoutMs: milliseconds(30_000),
  masterWins: false,
};

export function bootWithArbitrator(c: Cluster, host: Host): void {
  boot(c, host);
  const { controller, quorum } = host.machine;
  quorum.config = { ...quorum.config, device: DEVICE };
  controller.config = { ...controller.config, ...controllerVoting(quorum.config) };
  host.machine.qdevice = newQdeviceClient(
    {
      server: 'arbiter.example:5403',
      clusterName: 'spec',
      self: host.id,
      nodes: c.hosts.map(({ id }) => id),
      algorithm: 'ffsplit',
      tieBreaker: { mode: 'lowest' },
      keepsActivePartition: true,
      tls: 'off',
      heartbeatMs: milliseconds(8000),
      connectTimeoutMs: milliseconds(8000),
      heuristics: undefined,
    },
    1,
  );
}

export function connectArbitrator(c: Cluster, host: Host): void {
  feed(c, host, { kind: 'qdevice', input: { kind: 'connected', connection: 1 } });
  hear(c, host, {
    kind: 'preinit-reply',
    seq: 1,
    tlsSupport: 'unsupported',
    isClientCertRequired: false,
  });
  hear(c, host, { kind: 'init-reply', error: 0, seq: 2, supportedOptions: [61_000] });
}

function hear(c: Cluster, host: Host, message: QdeviceMessage): void {
  const bytes = encodeQdeviceMessage(message);
  feed(c, host, { kind: 'qdevice', input: { kind: 'received', connection: 1, bytes } });
  settle(c);
}

export function vote(c: Cluster, host: Host, word: 'ack' | 'nack'): void {
  const ringId = { nodeId: host.machine.quorum.members[0]?.id ?? host.id, seq: c.ringSeq };
  hear(c, host, { kind: 'vote-info', seq: 1, vote: word, ringId });
}

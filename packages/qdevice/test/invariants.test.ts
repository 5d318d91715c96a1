/** Tests that the invariant checks detect a corrupted state. */
import { assert, instant } from '@holdfast/base';
import { expectViolations } from '@holdfast/base/test/violations.js';
import {
  checkArbitratorInvariants,
  checkArbitratorRuntimeInvariants,
  checkQdeviceClientInvariants,
  type QdeviceClientState,
  type QnetdState,
} from '@holdfast/qdevice';
import t from 'tap';
import type { QnetdCluster } from '#src/server/state.js';
import { ArbiterBench } from './support/arbiter-bench.ts';
import { HEARTBEAT_MS, testClient } from './support/client.ts';

/** Returns an arbitrator that has granted its vote to node 1 after a split. */
function afterSplit(): { state: QnetdState; cluster: QnetdCluster } {
  const bench = new ArbiterBench();
  for (const id of [1, 2]) bench.join(id);
  for (const id of [1, 2]) bench.ring(id, 8, [id]);
  bench.acknowledge(2);
  const cluster = bench.state.clusters.get('ha');
  assert(cluster !== undefined, 'the cluster is known');
  return { state: bench.state, cluster };
}

function withVote(): QdeviceClientState {
  const client = testClient();
  client.join(0, 4, [1, 2]);
  client.connect(0);
  client.hear(0, { kind: 'vote-info', seq: 1, vote: 'ack', ringId: { nodeId: 1, seq: 4 } });
  return client.state;
}

void t.test('the arbitrator detects a second holder of its vote', (t) => {
  const input = { kind: 'secured', client: 2, commonName: 'ha' } as const;
  expectViolations(
    t,
    afterSplit,
    ({ state }) => {
      checkArbitratorRuntimeInvariants(state, input);
    },
    [
      [
        'at most one partition: node 2',
        ({ cluster }) => Object.assign(cluster.nodes[1] ?? {}, { lastDecision: 'ack' }),
      ],
      ['only connected nodes', ({ state }) => state.connections.delete(1)],
      ['not newer than those in memory', ({ state }) => (state.storedVersion = state.version + 1)],
    ],
  );
});

void t.test('the full check detects a vote that was reassigned too early', (t) => {
  expectViolations(
    t,
    afterSplit,
    ({ state }) => {
      checkArbitratorInvariants(state);
    },
    [
      [
        'at most one partition: node 2',
        ({ cluster }) => Object.assign(cluster.nodes[1] ?? {}, { holdsContestedVote: true }),
      ],
      ['a reserved vote', ({ cluster }) => (cluster.reserved = [2])],
    ],
  );
});

void t.test('a client that counts an invalid vote is detected', (t) => {
  const late = instant(1.5 * HEARTBEAT_MS);
  expectViolations(t, withVote, checkQdeviceClientInvariants, [
    [
      'only in the ring to which it was granted',
      (s) => Object.assign(s.ring?.id ?? {}, { seq: 8 }),
    ],
    ['only if the server has granted it', (s) => (s.vote = 'nack')],
    [
      'expires before the server can reassign it',
      (s) => (s.told = { ringSeq: 4, cast: 'yes', until: late }),
    ],
    [
      'the grace period ends before',
      (s) => (s.told = { ringSeq: 4, cast: 'waiting', until: instant(2 * late) }),
    ],
    [
      'does not outlive its connection',
      (s) => Object.assign(s, { told: undefined, phase: { kind: 'away' } }),
    ],
  ]);
});

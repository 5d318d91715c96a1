/**
 * Checks the server against the responses that a real corosync-qnetd 3.0.3 gave to manually driven nodes (Appendix
 * C.0).
 */
import { type QdeviceDecodeFault, QDEVICE_ERROR } from '#src/index.js';
import t from 'tap';
import { ArbiterBench, HEARTBEAT_MS, type NodeOptions } from './support/arbiter-bench.ts';

const RING = { nodeId: 1, seq: 1 };
const INIT = {
  kind: 'init',
  seq: 2,
  nodeId: 1,
  algorithm: 'ffsplit',
  heartbeatMs: HEARTBEAT_MS,
  tieBreaker: { mode: 'lowest' },
  ringId: RING,
} as const;

function pair(options: NodeOptions = {}): ArbiterBench {
  const bench = new ArbiterBench();
  bench.join(1, options);
  bench.join(2, options);
  return bench;
}

void t.test('out-of-order messages are refused', (t) => {
  const bench = new ArbiterBench();
  bench.step({ kind: 'connected', client: 1 });
  t.same(bench.say(1, INIT), ['1 init-reply 6']);
  t.same(bench.say(1, { kind: 'preinit', seq: 1, clusterName: 'ha' }), ['1 preinit-reply']);
  const list = { kind: 'node-list', seq: 3, listType: 'initial-config', nodes: [] } as const;
  t.same(bench.say(1, list), ['1 server-error 11']);
  t.same(bench.say(1, { ...INIT, heartbeatMs: 500 }), ['1 init-reply 13']);
  t.same(bench.say(1, { ...INIT, algorithm: 'unknown' }), ['1 init-reply 12']);
  t.same(bench.say(1, INIT), ['1 init-reply 0']);
  t.same(bench.say(1, { kind: 'vote-info', seq: 4, vote: 'ack', ringId: RING }), [
    '1 server-error 8',
  ]);
  t.same(bench.say(1, list), ['1 server-error 18'], 'a list without the node itself');
  t.same(bench.say(1, { kind: 'ask-for-vote', seq: 5 }), ['1 server-error 14']);
  t.end();
});

void t.test('a second node must be compatible with the first', (t) => {
  const rows: [NodeOptions & { readonly nodeId?: number }, number][] = [
    [{}, QDEVICE_ERROR.duplicateNodeId],
    [{ algorithm: 'lms' }, QDEVICE_ERROR.algorithmDiffers],
    [{ tieBreaker: { mode: 'highest' } }, QDEVICE_ERROR.tieBreakerDiffers],
  ];
  for (const [options, error] of rows) {
    const bench = new ArbiterBench();
    bench.join(1);
    bench.step({ kind: 'connected', client: 2 });
    bench.say(2, { kind: 'preinit', seq: 1, clusterName: 'ha' });
    t.same(bench.say(2, { ...INIT, ...options }), [`2 init-reply ${error}`]);
  }
  t.end();
});

void t.test('an undecodable message gets an error reply, and the connection stays open', (t) => {
  const rows: [QdeviceDecodeFault, string][] = [
    [{ error: QDEVICE_ERROR.unsupportedMessage }, '1 server-error 4'],
    [{ error: QDEVICE_ERROR.messageTooLong }, '1 server-error 5'],
    [{ error: QDEVICE_ERROR.requiredOptionMissing, kind: 'init', seq: 2 }, '1 init-reply 7'],
  ];
  for (const [fault, answer] of rows) {
    const bench = new ArbiterBench();
    bench.join(1);
    bench.said.length = 0;
    bench.step({ kind: 'bad-message', client: 1, fault });
    t.same(bench.said, [answer]);
    t.same(bench.say(1, { kind: 'echo-request', seq: 1 }), ['1 echo-reply']);
  }
  t.end();
});

void t.test('ffsplit: both nodes in one ring get the vote', (t) => {
  const bench = pair();
  t.same(bench.ring(1, 5, [1, 2]), ['1 node-list-reply wait-for-reply']);
  t.same(bench.ring(2, 5, [1, 2]), [
    '1 vote-info ack',
    '2 vote-info ack',
    '2 node-list-reply no-change',
  ]);
  t.end();
});

void t.test('ffsplit revokes the vote from one node before it grants it to the other', (t) => {
  const bench = pair();
  bench.ring(1, 5, [1, 2]);
  bench.ring(2, 5, [1, 2]);
  t.same(bench.ring(2, 9, [2]), ['2 node-list-reply wait-for-reply']);
  t.same(bench.ring(1, 9, [1]), ['2 vote-info nack', '1 node-list-reply no-change']);
  t.same(bench.acknowledge(2), ['1 vote-info ack']);
  t.same(bench.close(1), ['2 vote-info ack'], 'the node with the vote leaves');
  t.end();
});

void t.test('ffsplit: heuristics take precedence over the tie-breaker', (t) => {
  const bench = pair();
  bench.ring(1, 9, [1], 'fail');
  t.same(bench.ring(2, 9, [2], 'pass'), ['1 vote-info nack', '2 node-list-reply no-change']);
  t.same(bench.acknowledge(1), ['2 vote-info ack']);
  t.end();
});

void t.test('ffsplit: the active node keeps its vote if all nodes request that', (t) => {
  for (const keepsActivePartition of [true, false]) {
    const bench = new ArbiterBench();
    bench.join(2, { keepsActivePartition });
    t.same(bench.ring(2, 5, [2]), ['2 vote-info ack', '2 node-list-reply no-change']);
    bench.join(1, { keepsActivePartition });
    const [loser, winner] = keepsActivePartition ? [1, 2] : [2, 1];
    t.same(bench.ring(1, 9, [1]), [`${loser} vote-info nack`, '1 node-list-reply no-change']);
    t.same(bench.acknowledge(loser), [`${winner} vote-info ack`]);
  }
  t.end();
});

void t.test('lms', (t) => {
  const bench = pair({ algorithm: 'lms' });
  t.same(bench.ring(1, 5, [1, 2]), ['1 node-list-reply ack']);
  bench.ring(2, 5, [1, 2]);
  t.same(bench.ring(2, 9, [2]), ['2 node-list-reply wait-for-reply']);
  t.same(bench.ring(1, 9, [1]), ['1 node-list-reply wait-for-reply'], 'the known lists overlap');
  t.same(bench.ask(1), ['1 ask-for-vote-reply ack']);
  t.same(bench.wait(1000), ['2 vote-info nack'], "the server's timer sends the vote");
  t.same(bench.ask(2), ['2 ask-for-vote-reply nack']);
  t.same(bench.close(1), []);
  t.same(bench.ask(2), ['2 ask-for-vote-reply ack']);
  t.end();
});

void t.test('2nodelms, with the highest node as tie-breaker', (t) => {
  const bench = pair({ algorithm: '2nodelms', tieBreaker: { mode: 'highest' } });
  bench.ring(1, 5, [1, 2]);
  bench.ring(2, 5, [1, 2]);
  t.same(bench.ring(2, 9, [2]), ['2 node-list-reply ack']);
  t.same(bench.ring(1, 9, [1]), ['1 node-list-reply nack']);
  t.end();
});

/**
 * Tests that a vote that a node may still count is not given to another node, even after restarts and lost
 * connections.
 */
import t from 'tap';
import { ArbiterBench, HEARTBEAT_MS } from './support/arbiter-bench.ts';

/** Returns a bench in which node 2 runs alone and has the vote. */
function nodeTwoAlone(): ArbiterBench {
  const bench = new ArbiterBench();
  bench.join(2);
  bench.ring(2, 5, [2]);
  bench.acknowledge(2);
  return bench;
}

void t.test('an old vote survives a restart of the arbitrator, and the other half waits', (t) => {
  const after = nodeTwoAlone().restart();
  after.join(1);
  t.same(after.ring(1, 9, [1]), ['1 node-list-reply no-change'], 'node 2 may still count its vote');
  t.same(after.wait(HEARTBEAT_MS), []);
  after.echo(1);
  t.same(after.wait(HEARTBEAT_MS), ['1 vote-info ack'], 'the vote of node 2 has expired by now');
  t.end();
});

void t.test('the node with the old vote keeps it when it reconnects', (t) => {
  const after = nodeTwoAlone().restart();
  after.join(1);
  after.ring(1, 9, [1]);
  after.join(2);
  t.same(after.ring(2, 5, [2]), ['1 vote-info nack', '2 node-list-reply no-change']);
  t.same(after.acknowledge(1), ['2 vote-info ack']);
  t.end();
});

void t.test('a reconnected node holds its old vote until it acknowledges the next one', (t) => {
  const after = nodeTwoAlone().restart();
  after.join(1, { keepsActivePartition: false });
  after.join(2, { keepsActivePartition: false });
  after.ring(1, 9, [1]);
  t.same(after.ring(2, 9, [2]), ['2 vote-info nack', '2 node-list-reply no-change']);
  t.same(after.acknowledge(2), ['1 vote-info ack']);
  t.end();
});

void t.test('an arbitrator without records assumes that there may be old votes', (t) => {
  const unknown = new ArbiterBench('unknown');
  unknown.join(1);
  t.same(unknown.ring(1, 5, [1]), ['1 node-list-reply no-change']);
  unknown.join(2);
  unknown.ring(1, 9, [1, 2]);
  t.same(unknown.ring(2, 9, [1, 2]).slice(0, 2), ['1 vote-info ack', '2 vote-info ack']);
  t.end();
});

void t.test('after both nodes were in one ring, either can get the vote after a restart', (t) => {
  const bench = new ArbiterBench();
  bench.join(1);
  bench.join(2);
  bench.ring(1, 5, [1, 2]);
  bench.ring(2, 5, [1, 2]);
  const after = bench.restart();
  after.join(1);
  after.join(2);
  after.ring(1, 9, [1]);
  t.same(after.ring(2, 9, [2]).slice(0, 1), ['2 vote-info nack']);
  t.same(after.acknowledge(2), ['1 vote-info ack']);
  t.end();
});

void t.test('a vote for a partition is sent only after it is stored on disk', (t) => {
  const bench = nodeTwoAlone();
  const grant = bench.effects.find(
    (effect) => effect.kind === 'send' && effect.message.kind === 'vote-info',
  );
  t.match(grant, { afterVersion: 1 });
  bench.step({ kind: 'stored', version: 1 });
  bench.join(1);
  bench.ring(1, 9, [1, 2]);
  bench.ring(2, 9, [1, 2]);
  bench.step({ kind: 'stored', version: 2 });
  bench.effects.length = 0;
  t.same(bench.close(2), ['1 vote-info ack'], 'node 1 still lists it');
  t.same(bench.ring(1, 13, [1]), ['1 vote-info ack', '1 node-list-reply no-change']);
  t.notOk(
    bench.effects.some((effect) => effect.kind === 'send' && effect.afterVersion !== undefined),
    'the record names both nodes, so the survivor does not wait for the disk',
  );
  t.end();
});

void t.test('after a broken connection, the vote stays with its node for a while', (t) => {
  for (const isClean of [true, false]) {
    const bench = nodeTwoAlone();
    bench.join(1);
    bench.ring(1, 9, [1]);
    bench.acknowledge(1);
    const answer = bench.close(2, isClean);
    t.same(answer, isClean ? ['1 vote-info ack'] : []);
    if (isClean) continue;
    bench.wait(HEARTBEAT_MS);
    bench.echo(1);
    t.same(bench.wait(0.5 * HEARTBEAT_MS), ['1 vote-info ack']);
  }
  t.end();
});

void t.test('a client that does not start the handshake is disconnected', (t) => {
  const bench = new ArbiterBench();
  bench.step({ kind: 'connected', client: 7 });
  bench.wait(10_000);
  t.match(bench.effects, [{ kind: 'note' }, { kind: 'close', client: 7 }]);
  t.end();
});

void t.test('no state remains for a cluster that has disconnected', (t) => {
  const bench = nodeTwoAlone();
  t.equal(bench.state.clusters.size, 1);
  bench.close(2);
  t.equal(bench.state.clusters.size, 0);
  t.end();
});

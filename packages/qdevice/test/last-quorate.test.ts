/** The arbitrator's list of the nodes that were quorate last, with a disk that is slow or has failed. */
import t from 'tap';
import { qnetdRecords } from '#src/index.js';
import { ArbiterBench, HEARTBEAT_MS } from './support/arbiter-bench.ts';

const lastQuorate = { identity: 'shop', nodeIds: [1, 2] };

/** Returns an arbitrator to which only node 2 has returned after a blackout. */
function afterBlackout(identity = 'shop') {
  const bench = new ArbiterBench([{ name: 'ha', partition: [], heartbeatMs: 0, lastQuorate }]);
  const ringId = { nodeId: 2, seq: 5 };
  const nodes = [{ nodeId: 2 }];
  bench.join(2, { identity });
  const said = bench.say(2, {
    kind: 'node-list',
    seq: 9,
    listType: 'membership',
    ringId,
    nodes,
    standing: 'waiting',
  });
  const listing = () => {
    bench.echo(2);
    const last = bench.effects.at(-1);
    return last?.kind === 'send' && last.message.kind === 'echo-reply' && last.message.listing;
  };
  const store = () => {
    bench.step({ kind: 'stored', version: bench.state.version });
  };
  return { bench, said, listing, store };
}

void t.test('the vote waits until the peer has been removed from the list on disk', (t) => {
  const { bench, said, listing, store } = afterBlackout();
  t.same(said, ['2 node-list-reply no-change']);
  store();
  t.equal(bench.said.at(-1), '2 vote-info ack');
  t.equal(listing(), 'listed');
  bench.close(2);
  bench.wait(10 * HEARTBEAT_MS);
  t.same(qnetdRecords(bench.restart().state).clusters[0]?.lastQuorate?.nodeIds, [2]);
  t.end();
});

void t.test('a failed disk does not hold the vote for long, but lets no node resume', (t) => {
  const { bench, listing } = afterBlackout();
  t.same(bench.wait(2000), ['2 vote-info ack']);
  t.equal(listing(), 'unstored');
  t.end();
});

void t.test('the list of another cluster with the same name does not count', (t) => {
  const { listing, store } = afterBlackout('other');
  store();
  t.equal(listing(), 'unknown');
  t.end();
});

void t.test('the write for which a vote waits also records that vote', (t) => {
  const { bench, said } = afterBlackout();
  t.notMatch(said.join(), 'ack');
  t.same(qnetdRecords(bench.state).clusters[0]?.partition, [2]);
  t.end();
});

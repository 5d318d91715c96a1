/** Tests that a client that sends handshake messages out of order leaves no trace in its cluster. */
import { QDEVICE_ERROR, type QdeviceMessage } from '@holdfast/qdevice';
import t from 'tap';
import { ArbiterBench, HEARTBEAT_MS } from './support/arbiter-bench.ts';

function init(nodeId: number): QdeviceMessage {
  const session = {
    algorithm: 'ffsplit',
    heartbeatMs: HEARTBEAT_MS,
    tieBreaker: { mode: 'lowest' },
  } as const;
  return { kind: 'init', seq: 1, nodeId, ringId: { nodeId, seq: 1 }, ...session };
}

void t.test('a node that is disconnected for a late STARTTLS can join again', (t) => {
  const bench = new ArbiterBench();
  bench.join(1);
  bench.say(1, { kind: 'starttls', seq: 9 });
  t.same(bench.effects.at(-1), { kind: 'close', client: 1 });
  bench.join(1);
  t.match(bench.ring(1, 4, [1, 2]), ['1 vote-info ack']);
  t.end();
});

void t.test('a second INIT is refused and does not occupy the ID of another node', (t) => {
  const bench = new ArbiterBench();
  bench.join(1);
  t.same(bench.say(1, init(2)), [`1 init-reply ${QDEVICE_ERROR.unexpectedMessage}`]);
  bench.join(2);
  t.same(
    bench.state.clusters.get('ha')?.nodes.map(({ client }) => client),
    [1, 2],
  );
  t.end();
});

/** Tests the fast detection of a peer that has stopped sending. */
import t from 'tap';
import { milliseconds, type NodeId, nodeId } from '@holdfast/base';
import { isStillSilent } from '@holdfast/links';
import { linkSettings, Net } from './support/net.js';

const [ONE, TWO] = [nodeId(1), nodeId(2)];

function watching(): { readonly net: Net; readonly events: () => string[] } {
  const net = new Net({ links: 2 });
  net.input(ONE, { kind: 'watch', peers: [TWO] });
  net.run(5000);
  return { net, events: () => net.node(1).story.filter((line) => /^2 (silent|heard)/.test(line)) };
}

void t.test('a watched peer is silent within 350 ms, until its next datagram', (t) => {
  const { net, events } = watching();
  net.passes = (_from, _to, link) => link === 1;
  net.run(5000);
  t.same(events(), [], 'one link is enough');
  net.passes = () => false;
  net.run(351);
  t.same(events(), ['2 silent']);
  t.ok(isStillSilent(net.node(1).state, TWO, 1));
  net.passes = () => true;
  net.run(260);
  t.same(events(), ['2 silent', '2 heard']);
  net.passes = () => false;
  net.run(351);
  t.notOk(isStillSilent(net.node(1).state, TWO, 1), 'a later silence is not the same one');
  net.input(ONE, { kind: 'watch', peers: [] });
  net.run(5000);
  t.same(
    events(),
    ['2 silent', '2 heard', '2 silent', '2 heard'],
    'the silence ends with the watch',
  );
  t.end();
});

void t.test('a pause of the local node does not make its peer silent', (t) => {
  const { net, events } = watching();
  net.node(1).isRunning = false;
  net.run(2000);
  net.node(1).isRunning = true;
  net.run(1000);
  t.same(events(), []);
  t.end();
});

void t.test('of two nodes that watch each other, only one sends the additional pings', (t) => {
  const sent = (watchers: readonly (readonly [NodeId, NodeId])[]): number => {
    const timers = { pingIntervalMs: milliseconds(750), pingTimeoutMs: milliseconds(1500) };
    const net = new Net({ config: { links: [{ ...linkSettings(0), ...timers }] } });
    net.delayMs = () => 2;
    net.run(5100);
    for (const [node, peer] of watchers) net.input(node, { kind: 'watch', peers: [peer] });
    const total = (): number =>
      net.node(1).state.counters.datagramsSent + net.node(2).state.counters.datagramsSent;
    const before = total();
    net.run(10_000);
    return total() - before;
  };
  const both = sent([
    [ONE, TWO],
    [TWO, ONE],
  ]);
  t.ok(both <= 1.1 * sent([[ONE, TWO]]), `${both} datagrams in 10 s`);
  t.end();
});

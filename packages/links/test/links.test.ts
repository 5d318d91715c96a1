/** Tests on a simulated network how links come up, go down and share traffic. */
import { loopLimit } from '@holdfast/base/test/loop-limit.js';
import t from 'tap';
import { nodeId } from '@holdfast/base';
import { linksStatus } from '@holdfast/links';
import { linkSettings, Net } from './support/net.js';

const ONE = nodeId(1);
const TWO = nodeId(2);

function took(net: Net, link: number): number {
  const status = linksStatus(net.node(1).state);
  return status.paths
    .filter((path) => path.link === link)
    .reduce((n, { datagramsSent }) => n + datagramsSent, 0);
}

void t.test('two starting nodes connect within a few round trips, not a ping interval', (t) => {
  const net = new Net();
  net.run(30);
  t.same(net.node(1).story, ['link 0 to 2 up', '2 reachable']);
  t.same(net.node(2).story, ['link 0 to 1 up', '1 reachable']);
  net.send(1, 'all', 'hello', 'again');
  net.send(2, 1, 'yes');
  net.run(1);
  t.same(net.node(2).frames, ['hello', 'again']);
  t.same(net.node(1).frames, ['yes']);
  const [path] = linksStatus(net.node(1).state).paths;
  t.ok(
    path?.rttMs !== undefined && Math.abs(path.rttMs.mean - 0.4) < 0.01,
    'the round-trip time is measured',
  );
  t.end();
});

void t.test('a silent peer is down after the ping timeout, and up again after two pongs', (t) => {
  const net = new Net();
  net.run(20_000);
  net.passes = () => false;
  net.run(240);
  t.equal(net.node(1).story.length, 2, 'not yet');
  net.run(270);
  t.same(net.node(1).story.slice(2), ['link 0 to 2 down: silent', '2 unreachable']);
  net.send(1, 'all', 'into the void');
  t.equal(linksStatus(net.node(1).state).counters.unroutable, 1);
  net.passes = () => true;
  net.run(260);
  t.same(net.node(1).story.slice(4), ['link 0 to 2 up', '2 reachable']);
  t.end();
});

void t.test('a one-way cut takes the link down in both directions', (t) => {
  const net = new Net();
  net.run(20_000);
  net.passes = (from) => from === TWO;
  net.run(600);
  t.same(net.node(1).story.slice(2), ['link 0 to 2 down: silent', '2 unreachable']);
  t.same(net.node(2).story.slice(2), ['link 0 to 1 down: silent', '1 unreachable']);
  net.send(2, 1, 'nobody should act on this');
  net.run(10);
  t.same(net.node(1).frames, []);
  t.end();
});

void t.test(
  'a flapping link takes longer to come back up each time, unless it is the only one',
  (t) => {
    let net = new Net({ links: 2 });
    const downFor = (): number => {
      net.passes = (_from, _to, link) => link !== 0;
      net.run(600);
      net.passes = () => true;
      const from = net.now;
      const before = net.node(1).story.length;
      const withinLimit = loopLimit('the link comes up again', 10_000);
      while (withinLimit() && net.node(1).story.length === before) net.run(10);
      return net.now - from;
    };
    net.run(20_000);
    const waits = [downFor(), downFor(), downFor(), downFor()];
    t.ok((waits[0] ?? 0) < 300, 'the first time, the link comes back immediately');
    t.ok((waits[3] ?? 0) > 2 * (waits[1] ?? Infinity), `the delay grows: ${waits.join(', ')} ms`);
    net.run(20_000);
    t.ok(downFor() < 300, 'the penalty is reset after a stable period');
    net = new Net();
    net.run(1000);
    t.ok(Math.max(downFor(), downFor(), downFor()) < 300, 'the only link comes back immediately');
    t.end();
  },
);

void t.test('passive mode uses the highest-priority link, fails over, and fails back', (t) => {
  const net = new Net({ links: 2, config: { links: [linkSettings(0, 1), linkSettings(1, 9)] } });
  net.run(40_000);
  const load = (): readonly [number, number] => {
    const before = [took(net, 0), took(net, 1)];
    for (let count = 0; count < 100; count += 1) net.send(1, 'all', 'x');
    return [took(net, 0) - (before[0] ?? 0), took(net, 1) - (before[1] ?? 0)];
  };
  t.same(load(), [0, 100]);
  net.passes = (_from, _to, link) => link !== 1;
  net.run(600);
  t.same(net.node(1).story.slice(3), ['link 1 to 2 down: silent'], 'no peer is lost');
  t.same(load(), [100, 0]);
  net.passes = () => true;
  net.run(1000);
  t.same(load(), [0, 100]);
  t.end();
});

void t.test('active mode sends on all links, and rr mode on each in turn', (t) => {
  for (const [mode, expected] of [
    ['active', [90, 90, 90]],
    ['rr', [30, 30, 30]],
  ] as const) {
    const net = new Net({ links: 3, config: { mode } });
    net.run(40_000);
    const before = [0, 1, 2].map((link) => took(net, link));
    for (let count = 0; count < 90; count += 1) net.send(1, 'all', 'x');
    t.same(
      [0, 1, 2].map((link, index) => took(net, link) - (before[index] ?? 0)),
      expected,
      mode,
    );
  }
  t.end();
});

void t.test('a link goes down when its interface disappears, and up when it returns', (t) => {
  const net = new Net({ links: 2 });
  net.run(20_000);
  net.input(ONE, { kind: 'interface', link: 0, payloadBytes: undefined });
  t.same(net.node(1).story.slice(3), ['link 0 to 2 down: no-interface']);
  t.equal(linksStatus(net.node(1).state).paths[0]?.state, 'no-interface');
  const before = took(net, 0);
  net.send(1, 'all', 'on link 1');
  net.run(5000);
  t.equal(took(net, 0), before, 'nothing is sent on the link');
  t.same(net.node(2).frames, ['on link 1']);
  net.input(ONE, { kind: 'interface', link: 1, payloadBytes: undefined });
  t.same(net.node(1).story.slice(4), ['link 1 to 2 down: no-interface', '2 unreachable']);
  net.input(ONE, { kind: 'interface', link: 0, payloadBytes: 1472 });
  net.run(600);
  t.match(net.node(1).story.slice(6), ['link 0 to 2 up', '2 reachable']);
  t.end();
});

void t.test('links and peers can be added, changed and removed at run time', (t) => {
  const net = new Net({ nodes: 3, links: 1 });
  net.run(20_000);
  const reload = (change: object): void => {
    for (const id of [1, 2, 3].map(nodeId)) {
      net.input(id, { kind: 'configure', settings: { ...net.configOf(id), ...change } });
      net.input(id, { kind: 'interface', link: 1, payloadBytes: 1472 });
    }
  };
  reload({ links: [linkSettings(0), linkSettings(1, 5)] });
  net.run(600);
  t.same(net.node(1).story.slice(4), ['link 1 to 2 up', 'link 1 to 3 up']);
  const before = took(net, 1);
  net.send(1, 'all', 'on the new one');
  t.equal(took(net, 1), before + 2);
  reload({ links: [linkSettings(1, 5)] });
  t.same(net.node(1).story.slice(6), ['link 0 to 2 down: removed', 'link 0 to 3 down: removed']);
  net.input(ONE, {
    kind: 'configure',
    settings: { ...net.configOf(ONE), peers: [TWO], links: [linkSettings(1)] },
  });
  t.same(net.node(1).story.slice(8), ['link 1 to 3 down: removed', '3 unreachable']);
  t.end();
});

void t.test(
  'a restarted peer is accepted once it has responded, and its old incarnation never again',
  (t) => {
    const net = new Net();
    net.run(1000);
    net.boot(TWO);
    net.send(2, 1, 'too early');
    net.run(30);
    net.send(2, 1, 'in touch');
    net.run(5);
    t.same(net.node(1).frames, ['in touch']);
    t.same(net.node(1).story.slice(2), [
      'link 0 to 2 down: restarted',
      '2 unreachable',
      'link 0 to 2 up',
      '2 reachable',
    ]);
    t.end();
  },
);

void t.test('a node that was frozen does not mark its links down', (t) => {
  const net = new Net();
  net.run(20_000);
  net.node(1).isRunning = false;
  net.run(8000);
  net.node(1).isRunning = true;
  net.run(1000);
  t.same(net.node(1).story.slice(2), [], 'none of its links went down');
  t.match(net.node(2).story.slice(2, 4), ['link 0 to 1 down: silent', '1 unreachable']);
  t.match(net.node(2).story.slice(4), ['link 0 to 1 up', '1 reachable']);
  t.end();
});

void t.test('links stay up with 20% packet loss', (t) => {
  const net = new Net({ nodes: 3, seed: 7 });
  net.run(2000);
  net.lossPercent = 20;
  net.run(60_000);
  const downs = linksStatus(net.node(1).state).paths.map((path) => path.downs);
  t.same(downs, [0, 0], 'no link goes down within a minute');
  net.lossPercent = 0;
  net.run(20_000);
  t.same(
    linksStatus(net.node(1).state).paths.map(({ state }) => state),
    ['up', 'up'],
  );
  t.end();
});

/** Returns the links that are up at one end although the other end would drop their datagrams. */
function deaf(net: Net): readonly string[] {
  return [...net.nodes].flatMap(([id, node]) =>
    linksStatus(node.state).paths.flatMap(({ peer, state }) => {
      const far = net.node(peer);
      const knowsItsLife = node.proven.get(peer) === far.epoch;
      const isTaken = far.proven.get(id) === node.epoch;
      return state === 'up' && knowsItsLife && !isTaken ? [`${id} to ${peer}`] : [];
    }),
  );
}

void t.test('a link is up only if the other end accepts its datagrams', (t) => {
  for (let seed = 1; seed <= 100; seed += 1) {
    const net = new Net({ nodes: 4, seed });
    net.lossPercent = 30;
    const found: string[] = [];
    for (let count = 0; count < 100; count += 1) {
      net.run(3);
      if (count % 25 === 24) net.boot(nodeId(1 + ((count + seed) % 4)));
      found.push(...deaf(net));
    }
    t.same(found, [], `seed ${seed}`);
  }
  t.end();
});

void t.test('a key announcement in pings is delivered once', (t) => {
  const net = new Net();
  net.run(1000);
  net.input(TWO, { kind: 'news', keyAnnouncement: new TextEncoder().encode('two keys') });
  net.run(2000);
  t.same(net.node(1).story.slice(2), ['2 says two keys']);
  t.end();
});

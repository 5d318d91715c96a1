/** Tests arbitrator outages with `lms` in clusters whose nodes rely on the extended hold of their vote. */
import { nodeId, prng } from '@holdfast/base';
import t from 'tap';
import { castsSince, type WiredNode, WiredPair } from './support/wired-pair.ts';

const TIMEOUT_MS = 10_000;

function wholeCluster(size: number): { net: WiredPair; node: (id: number) => WiredNode } {
  const net = new WiredPair();
  const ids = Array.from({ length: size }, (_, index) => index + 1);
  const nodes = ids.map(nodeId);
  for (const id of ids) net.add(id, { algorithm: 'lms', identity: 'a1,a2', nodes });
  formRing(net, 4, ids);
  net.run(4100);
  return { net, node: (id) => net.nodes[id - 1] ?? net.add(id) };
}

function formRing(net: WiredPair, seq: number, ids: readonly number[]): void {
  for (const node of net.nodes) if (ids.includes(node.state.config.self)) net.ring(node, seq, ids);
}

function restart(net: WiredPair, outageMs: number): void {
  net.stopServer();
  net.run(outageMs);
  net.startServer();
}

function waitForVote(net: WiredPair, node: WiredNode): number {
  const since = net.nowMs;
  for (let step = 0; step < 300 && node.casts.at(-1)?.cast !== 'yes'; step += 1) net.run(100);
  return net.nowMs - since;
}

void t.test('nodes of one ring do not revoke each other when they reconnect', (t) => {
  const { net, node } = wholeCluster(3);
  formRing(net, 8, [1, 2]);
  formRing(net, 8, [3]);
  net.run(4000);
  const since = net.nowMs;
  restart(net, 2000);
  net.run(20_000);
  t.same([castsSince(node(1), since), castsSince(node(2), since)], [['yes'], ['yes']]);
  t.end();
});

void t.test('the first report after a split respects the held vote of the peer', (t) => {
  const { net, node } = wholeCluster(2);
  node(2).isCut = true;
  restart(net, 100);
  net.run(1000);
  formRing(net, 8, [1]);
  t.ok(waitForVote(net, node(1)) >= 14_000);
  t.end();
});

void t.test('after a restart, a newcomer does not take the vote from the running node', (t) => {
  for (const first of [1, 2]) {
    const { net, node } = wholeCluster(2);
    node(1).isCut = true;
    formRing(net, 8, [2]);
    net.run(20_000);
    formRing(net, 8, [1]);
    node(1).isCut = false;
    net.run(8000);
    const since = net.nowMs;
    restart(net, 2000);
    node(3 - first).isCut = true;
    net.run(1000);
    node(3 - first).isCut = false;
    net.run(30_000);
    t.same(castsSince(node(2), since), ['yes'], `node ${first} reconnects first`);
    t.equal(node(1).casts.at(-1)?.cast, 'no');
  }
  t.end();
});

void t.test('the last of three nodes does not wait for the extended hold of its own ring', (t) => {
  const { net, node } = wholeCluster(3);
  node(3).isCut = true;
  formRing(net, 8, [1, 2]);
  net.run(20_000);
  node(2).isCut = true;
  formRing(net, 12, [1]);
  t.ok(waitForVote(net, node(1)) <= 12_100);
  t.end();
});

void t.test('under random outages, two partitions of three nodes never both have the vote', (t) => {
  const violations: string[] = [];
  let winners = 0;
  for (let seed = 1; seed <= 40; seed += 1) {
    const dice = prng(seed);
    const { net, node } = wholeCluster(3);
    const splitAt = dice.below(4);
    const outvotedAt = new Map<number, number>();
    const cast = (id: number): string | undefined => node(id).casts.at(-1)?.cast;
    // After a node has stopped feeding its watchdog, a later reconnection does not save it.
    const check = (id: number, rivals: readonly number[]): void => {
      if (!rivals.some((rival) => cast(rival) === 'yes')) {
        outvotedAt.delete(id);
        return;
      }
      const since = outvotedAt.get(id) ?? net.nowMs;
      const isFed = cast(id) === 'waiting' && since !== Infinity;
      outvotedAt.set(id, isFed ? since : Infinity);
      if (cast(id) === 'yes' || (isFed && net.nowMs - since >= TIMEOUT_MS))
        violations.push(`seed ${seed}: node ${id} at ${net.nowMs} ms`);
    };
    const checkFromSplit = (fault: number): void => {
      if (fault < splitAt) return;
      check(1, [3]);
      check(2, [3]);
      check(3, [1, 2]);
    };
    const split = (): void => {
      for (const ids of [[1, 2], [3]]) formRing(net, 8, ids);
    };
    for (let fault = 0; fault < 10; fault += 1) {
      const target = dice.below(5);
      if (target < 3) node(target + 1).isCut = !node(target + 1).isCut;
      else if (target === 3) restart(net, 0);
      else net.isDiskBroken = !net.isDiskBroken;
      if (fault === splitAt) split();
      for (let steps = dice.below(70); steps > 0; steps -= 1) {
        net.run(100);
        checkFromSplit(fault);
      }
    }
    if ([1, 2, 3].some((id) => cast(id) === 'yes')) winners += 1;
  }
  t.same(violations.slice(0, 3), []);
  t.ok(winners > 10, `${winners} runs end with a winner`);
  t.end();
});

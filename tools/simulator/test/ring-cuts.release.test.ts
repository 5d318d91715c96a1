/**
 * Tests a ring of 32 nodes after any single network cut. The ring must re-form without the unreachable nodes, work
 * while the cut lasts, and readmit all nodes when the cut is repaired.
 */
import t from 'tap';
import { type NodeId, nodeId } from '@holdfast/base';
import { type RingWorld, ringWorld } from '#src/ring/ring-world.js';

const NODES = 32;
const TOKEN_MS = 400;
const CONSENSUS_MS = 1.2 * TOKEN_MS;
/**
 * Maximum time to rejoin. A node with which no ring could be formed is ignored for 30 s, and the next attempt takes
 * some time.
 */
const BACK_MS_MAX = 30_000 + 4 * CONSENSUS_MS;

function formed(): RingWorld {
  const shape = {
    nodes: NODES,
    tokenMs: TOKEN_MS,
    windowSize: 128,
    maxMessages: 48,
    failRecvConst: 2500,
    messageBytes: 1300,
  };
  const w = ringWorld({ seed: 5, shape, plant: {}, tell: () => undefined });
  for (const id of w.ids) w.node(id).boot();
  return w;
}

function run(w: RingWorld, ms: number): void {
  const until = w.agenda.now() + ms;
  while (w.agenda.next(until));
}

/** Returns the size of each node's operational ring, or 0 for a node that is still forming one. */
function sizes(w: RingWorld): readonly number[] {
  return w.ids.map((id) => {
    const life = w.node(id).life;
    if (life?.state.phase.kind !== 'operational') return 0;
    return w.order.ringOf(life)?.members.length ?? 0;
  });
}

function isWhole(w: RingWorld): boolean {
  return sizes(w).every((size) => size === NODES);
}

/** Returns the milliseconds until the condition holds, or undefined if it does not hold within `limitMs`. */
function timeUntil(w: RingWorld, limitMs: number, isSo: () => boolean): number | undefined {
  const began = w.agenda.now();
  while (w.agenda.now() < began + limitMs) {
    if (isSo()) return w.agenda.now() - began;
    run(w, 20);
  }
  return undefined;
}

function others(w: RingWorld, side: readonly number[]): readonly NodeId[] {
  return w.ids.filter((id) => !side.includes(id));
}

void t.test('32 nodes form a ring, split, and merge again', (t) => {
  const w = formed();
  const formation = timeUntil(w, 2000, () => isWhole(w));
  t.ok(formation !== undefined, `formed after ${formation ?? 'never'} ms`);
  for (const part of [
    [1],
    [7],
    [32],
    [1, 2, 3, 4, 5, 6, 7, 8],
    w.ids.filter((id) => id % 2 === 0),
  ]) {
    const side = part.map((id) => nodeId(id));
    w.network.part([side, others(w, side)]);
    const isSplit = (): boolean =>
      sizes(w).every(
        (size, at) => size === (side.includes(nodeId(at + 1)) ? side.length : NODES - side.length),
      );
    const split = timeUntil(w, TOKEN_MS + CONSENSUS_MS + 1000, isSplit);
    t.ok(split !== undefined, `${side.join()} cut off: two rings after ${split ?? 'never'} ms`);
    w.network.mend();
    const back = timeUntil(w, 1500, () => isWhole(w));
    t.ok(back !== undefined, `${side.join()} back after ${back ?? 'never'} ms`);
  }
  t.same(w.broken, [], 'no invariant is violated');
  t.end();
});

void t.test('after a one-way or two-way cut between two members, nearly all keep working', (t) => {
  for (const [from, to, isOneWay] of [
    [5, 6, false],
    [32, 1, false],
    [5, 6, true],
    [6, 5, true],
    [9, 20, false],
  ] as const) {
    const name = `${from} ${isOneWay ? 'to' : 'and'} ${to}`;
    const w = formed();
    run(w, 1000);
    w.network.cut(nodeId(from), nodeId(to));
    if (!isOneWay) w.network.cut(nodeId(to), nodeId(from));
    run(w, 20_000);
    let looks = 0;
    let working = 0;
    for (let look = 0; look < 400; look += 1) {
      run(w, 100);
      looks += 1;
      if (sizes(w).filter((size) => size >= NODES - 2).length >= NODES - 2) working += 1;
    }
    t.ok(
      working / looks > 0.9,
      `${name} cut: a ring of nearly all nodes for ${((100 * working) / looks).toFixed(0)}% of the time`,
    );
    w.network.mend();
    const back = timeUntil(w, BACK_MS_MAX, () => isWhole(w));
    t.ok(back !== undefined, `${name} repaired: one ring after ${back ?? 'never'} ms`);
    t.same(w.broken, [], 'no invariant is violated');
  }
  t.end();
});

void t.test(
  'the first ring without a node that cannot receive lasts long enough to feed a watchdog',
  (t) => {
    const w = formed();
    run(w, 1000);
    for (const id of others(w, [9])) w.network.cut(id, nodeId(9));
    const isWorking = () => sizes(w).filter((size) => size === NODES - 1).length === NODES - 1;
    t.not(timeUntil(w, BACK_MS_MAX, isWorking), undefined, 'the others form a ring');
    t.equal(
      timeUntil(w, 1000, () => !isWorking()),
      undefined,
      'it operates for a second',
    );
    t.end();
  },
);

void t.test('a node that cannot send or cannot receive does not block the others', (t) => {
  for (const isMute of [true, false]) {
    const w = formed();
    run(w, 1000);
    const nine = nodeId(9);
    for (const id of others(w, [9])) w.network.cut(isMute ? nine : id, isMute ? id : nine);
    run(w, 20_000);
    let working = 0;
    for (let look = 0; look < 400; look += 1) {
      run(w, 100);
      if (sizes(w).filter((size) => size === NODES - 1).length === NODES - 1) working += 1;
    }
    t.ok(
      working > 360,
      `${isMute ? 'receive-only' : 'send-only'} node: the others work ${working / 4}% of the time`,
    );
    w.network.mend();
    const back = timeUntil(w, BACK_MS_MAX, () => isWhole(w));
    t.ok(back !== undefined, `one ring ${back ?? 'never'} ms after the repair`);
    t.same(w.broken, [], 'no invariant is violated');
  }
  t.end();
});

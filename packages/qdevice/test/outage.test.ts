/** Tests that an arbitrator outage shorter than `quorum.device.timeout` has no effect. */
import { milliseconds, prng } from '@holdfast/base';
import type { QdeviceClientConfig } from '@holdfast/qdevice';
import t from 'tap';
import { castsSince, type WiredNode, WiredPair } from './support/wired-pair.ts';

const TIMEOUT_MS = 10_000;
/** Start times relative to a heartbeat; the last is just before the next request. */
const PHASES_MS = [0, 2000, 3900];
const ALGORITHMS = ['ffsplit', 'lms'] as const;

type Pair = { readonly net: WiredPair; readonly one: WiredNode; readonly two: WiredNode };

function wholePair(
  phaseMs: number,
  changes: Partial<QdeviceClientConfig> = {},
  identity: Partial<QdeviceClientConfig> = { identity: 'a1,a2' },
): Pair {
  const net = new WiredPair();
  const config = { ...identity, ...changes };
  const [one, two] = [net.add(1, config), net.add(2, config)];
  for (const node of net.nodes) net.ring(node, 4, [1, 2]);
  net.run(4100 + phaseMs);
  return { net, one, two };
}

function setOutage({ net }: Pair, kind: string, isOut: boolean): void {
  if (kind === 'network') for (const node of net.nodes) node.isCut = isOut;
  else if (isOut) net.stopServer();
  else net.startServer();
}

void t.test('a split during a short outage leaves one node with the vote', (t) => {
  const rows = [
    ['restart', 'ffsplit', 2000],
    ['restart', 'ffsplit', 9900],
    ['network', 'ffsplit', 9900],
    ['restart', 'lms', 2000],
    ['restart', 'lms', 9900],
    ['network', 'lms', 9900],
  ] as const;
  for (const [kind, algorithm, outageMs] of rows)
    for (const phaseMs of PHASES_MS) {
      const pair = wholePair(phaseMs, { algorithm });
      const { net, one, two } = pair;
      const since = net.nowMs;
      setOutage(pair, kind, true);
      net.run(1000);
      net.ring(one, 8, [1]);
      net.ring(two, 8, [2]);
      net.run(outageMs - 1000);
      setOutage(pair, kind, false);
      net.run(8000);
      const winners = [one, two].filter((node) => node.casts.at(-1)?.cast === 'yes');
      t.same(
        winners.map((node) => castsSince(node, since)),
        [['yes', 'waiting', 'yes']],
        `${kind} of ${outageMs} ms with ${algorithm}, ${phaseMs} ms after a heartbeat`,
      );
    }
  t.end();
});

const OUTAGES = ['restart', 'network'].flatMap((kind) =>
  ALGORITHMS.flatMap((algorithm) => PHASES_MS.map((phaseMs) => ({ kind, algorithm, phaseMs }))),
);

void t.test('the survivor of two nodes keeps its vote through a short outage', (t) => {
  for (const { kind, algorithm, phaseMs } of OUTAGES) {
    const pair = wholePair(phaseMs, { algorithm });
    const { net, one, two } = pair;
    net.ring(one, 8, [1]);
    net.ring(two, 8, [2]);
    net.run(4000);
    const since = net.nowMs;
    setOutage(pair, kind, true);
    net.run(9900);
    setOutage(pair, kind, false);
    net.run(20_000);
    t.same(castsSince(one, since), ['yes'], `${kind}, ${algorithm}, phase ${phaseMs} ms`);
  }
  t.end();
});

void t.test('the winner of a split keeps its vote if the loser dies while reconnecting', (t) => {
  const timeoutMs = milliseconds(1000);
  const heuristics = { commands: [], timeoutMs, syncTimeoutMs: timeoutMs, intervalMs: undefined };
  const losses: string[] = [];
  for (const algorithm of ALGORITHMS)
    for (let hops = 1; hops <= 20; hops += 1) {
      const { net, one, two } = wholePair(0, { algorithm, heuristics });
      net.ring(one, 8, [1]);
      net.ring(two, 8, [2]);
      net.run(4000);
      const since = net.nowMs;
      net.stopServer();
      net.run(5000);
      net.startServer();
      one.isCut = true;
      two.hopsLeft = hops;
      net.run(3000);
      one.isCut = false;
      net.run(30_000);
      if (castsSince(one, since).join() !== 'yes') losses.push(`${algorithm}, ${hops} messages`);
    }
  t.same(losses, []);
  t.end();
});

void t.test('a node whose peer dies during a short outage waits and gets the vote', (t) => {
  for (const { kind, algorithm, phaseMs } of OUTAGES) {
    const pair = wholePair(phaseMs, { algorithm });
    const { net, one, two } = pair;
    const since = net.nowMs;
    setOutage(pair, kind, true);
    net.run(100);
    net.ring(one, 8, [1]);
    two.isCut = true;
    net.run(9800);
    if (kind === 'restart') net.startServer();
    one.isCut = false;
    net.run(18_000);
    const title = `${kind}, ${algorithm}, phase ${phaseMs} ms`;
    t.same(castsSince(one, since), ['yes', 'waiting', 'yes'], title);
  }
  t.end();
});

/** Cuts off the first node, and returns how long the second one waits for the vote. */
function takeOver({ net, one, two }: Pair): number {
  const since = net.nowMs;
  one.isCut = true;
  net.ring(one, 8, [1]);
  net.ring(two, 8, [2]);
  for (let step = 0; step < 300 && two.casts.at(-1)?.cast !== 'yes'; step += 1) net.run(100);
  return net.nowMs - since;
}

void t.test('only a broken disk makes a reservation delay the takeover', (t) => {
  for (const algorithm of ALGORITHMS) {
    const unreserved = takeOver(wholePair(0, { algorithm }, {}));
    t.ok(takeOver(wholePair(0, { algorithm })) <= unreserved, algorithm);
    const pair = wholePair(0, { algorithm });
    pair.net.isDiskBroken = true;
    const brokenMs = takeOver(pair);
    t.ok(brokenMs >= 15_800 && brokenMs <= 16_100, `${algorithm}: ${brokenMs} ms`);
  }
  t.end();
});

void t.test('a restarted server reports no reservation for a vote that was moved', (t) => {
  for (const isDiskBroken of [false, true]) {
    const pair = wholePair(0);
    const { net, one, two } = pair;
    net.isDiskBroken = isDiskBroken;
    takeOver(pair);
    two.isCut = true;
    net.stopServer();
    net.startServer();
    one.isCut = false;
    net.run(8000);
    t.equal(one.casts.at(-1)?.cast, 'none', isDiskBroken ? 'broken disk' : 'working disk');
  }
  t.end();
});

void t.test('without fencing, a node stops waiting before the server can move the vote', (t) => {
  const { net, one, two } = wholePair(0);
  one.state.hasFencing = false;
  one.isCut = true;
  net.ring(one, 8, [1]);
  net.ring(two, 8, [2]);
  net.run(20_000);
  t.match([one.casts.at(-1), two.casts.at(-1)], [{ cast: 'none' }, { cast: 'yes' }]);
  t.ok((one.casts.at(-1)?.atMs ?? 0) < (two.casts.at(-1)?.atMs ?? 0));
  t.end();
});

/** Returns true if both nodes ever counted the vote for their own half at the same time. */
function haveBothCounted({ one, two }: Pair, sinceMs: number): boolean {
  const castAt = ({ casts }: WiredNode, ms: number): string | undefined =>
    casts.findLast(({ atMs }) => atMs <= ms)?.cast;
  return [...one.casts, ...two.casts].some(
    ({ atMs }) => atMs > sinceMs && castAt(one, atMs) === 'yes' && castAt(two, atMs) === 'yes',
  );
}

/** Returns how long the loser kept feeding its watchdog after the winner had the vote. */
function longestOverlapMs(loser: WiredNode, winner: WiredNode, endMs: number): number {
  const spans = ({ casts }: WiredNode, wanted: readonly string[]): [number, number][] => {
    const lostAt = casts.find(({ atMs, cast }) => atMs > 1000 && /^no/.test(cast))?.atMs ?? endMs;
    return casts
      .map(({ atMs, cast }, index) => ({ atMs, cast, to: casts[index + 1]?.atMs ?? endMs }))
      .filter(({ atMs, cast }) => wanted.includes(cast) && atMs > 1000 && atMs < lostAt)
      .map(({ atMs, to }) => [atMs, to]);
  };
  const fedUntil = Math.max(0, ...spans(loser, ['yes', 'waiting']).map(([, to]) => to));
  const overlaps = spans(winner, ['yes']).map(([from, to]) => Math.min(to, fedUntil) - from);
  return Math.max(0, ...overlaps);
}

void t.test('under random outages, the loser stops feeding its watchdog in time', (t) => {
  let worstMs = 0;
  for (let seed = 1; seed <= 100; seed += 1) {
    const dice = prng(seed);
    const pair = wholePair(dice.below(40) * 100, { algorithm: seed % 2 ? 'ffsplit' : 'lms' });
    const { net, one, two } = pair;
    const since = net.nowMs;
    net.ring(one, 8, [1]);
    net.ring(two, 8, [2]);
    let isUp = true;
    for (let fault = 0; fault < 8; fault += 1) {
      const node = [one, two][dice.below(3)];
      if (node !== undefined) node.isCut = !node.isCut;
      else if (isUp) net.stopServer();
      else net.startServer();
      if (node === undefined) isUp = !isUp;
      net.isDiskBroken = dice.below(3) === 0;
      net.run(dice.below(70) * 100);
    }
    if (haveBothCounted(pair, since)) t.fail(`seed ${seed}: both halves have the vote`);
    const overlaps = [longestOverlapMs(one, two, net.nowMs), longestOverlapMs(two, one, net.nowMs)];
    if (Math.max(...overlaps) >= TIMEOUT_MS) t.fail(`seed ${seed}: ${overlaps.join(', ')} ms`);
    worstMs = Math.max(worstMs, ...overlaps);
  }
  t.ok(worstMs > 0 && worstMs <= 6100, `the longest overlap is ${worstMs} ms`);
  t.end();
});

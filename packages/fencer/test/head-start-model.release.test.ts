/**
 * An exhaustive model of the delays that users write (`docs/internals/decisions/0042-implied-fencing.md`). Each node
 * decides by itself who has the priority and whether it yields. The real fencer determines when "off" is sent.
 */
import { milliseconds, type NodeName, nodeName } from '@holdfast/base';
import {
  addedFenceDelayMs,
  fenceYieldMs,
  type FencingPair,
  firstFenceWait,
  priorityTieDelayMs,
  withSafeHeadStart,
} from '@holdfast/fencing';
import t from 'tap';
import { bench, config, device } from './support/bench.ts';
import { offTime, product } from './support/race.ts';

const [A, B] = [nodeName('a'), nodeName('b')];
const DELAYS_S = [0, 1, 3, 5, 7, 10, 15, 16, 30, 60];
const SKEW_MS = 3000;

const DESIGNS = product({
  baseA: DELAYS_S,
  baseB: DELAYS_S,
  randomA: [0, 12],
  randomB: [0, 12],
  priorityS: [0, 2, 5, 10, 15, 30],
  dischargeS: [0, 3, 25],
  drilledMs: [undefined, 400, 14_000],
}).map((row) => {
  const pdu = (node: string, base: number, random: number) =>
    device(node, {
      pcmk_host_list: node,
      pcmk_delay_base: `${base}s`,
      discharge_time: String(row.dischargeS),
      ...(random > 0 && { pcmk_delay_max: `${base + random}s` }),
    });
  const fencer = config([pdu(A, row.baseA, row.randomA), pdu(B, row.baseB, row.randomB)]);
  const facts = { first: A, detectMs: 6600, drilledMs: () => row.drilledMs };
  const pairOf = (self: NodeName, peer: NodeName): FencingPair =>
    withSafeHeadStart({ fencer, self, peer, priorityDelayMs: 1000 * row.priorityS }, facts);
  // An undrilled device is assumed to need 4 s.
  const neededMs = SKEW_MS + (row.drilledMs ?? 4000) + 1000 * row.dischargeS;
  return { row, neededMs, pairs: [pairOf(A, B), pairOf(B, A)] as const };
});

/** Returns the delay of the request, given the node that this one believes to have the priority. */
function requestDelayMs(pair: FencingPair, favorite: NodeName | undefined): number {
  const addedMs = addedFenceDelayMs(pair, pair.peer);
  if (favorite === undefined) return addedMs + priorityTieDelayMs(pair, pair.self === A);
  return addedMs + (favorite === pair.peer ? pair.priorityDelayMs : 0);
}

/** Returns the earliest and the latest time at which the node sends "off". */
function offWindow(pair: FencingPair, favorite: NodeName | undefined, yields: boolean) {
  const { leastMs, mostMs } = firstFenceWait(pair.fencer, pair.peer);
  const beforeMs = requestDelayMs(pair, favorite) + (yields ? fenceYieldMs(pair) : 0);
  return [beforeMs + leastMs, beforeMs + mostMs] as const;
}

/** During a move, one node can see a tie while the other does not. */
const BELIEFS = product({
  one: [undefined, A, B],
  two: [undefined, A, B],
  oneYields: [false, true],
  twoYields: [false, true],
}).filter(({ one, two }) => one === undefined || two === undefined || one === two);

void t.test('both nodes arrive at the same delays', (t) => {
  const delaysOf = ({ priorityDelayMs, addedDelay }: FencingPair) =>
    JSON.stringify([priorityDelayMs, addedDelay]);
  t.same(DESIGNS.find(({ pairs: [one, two] }) => delaysOf(one) !== delaysOf(two))?.row, undefined);
  t.end();
});

void t.test('the loser has stopped before it would send "off", in every combination', (t) => {
  const failures = DESIGNS.flatMap(({ row, neededMs, pairs }) =>
    BELIEFS.flatMap((belief) => {
      const one = offWindow(pairs[0], belief.one, belief.oneYields);
      const two = offWindow(pairs[1], belief.two, belief.twoYields);
      const leadMs = Math.max(two[0] - one[1], one[0] - two[1]);
      return leadMs >= neededMs ? [] : [{ ...row, ...belief, leadMs }];
    }),
  );
  t.same(failures.slice(0, 1), []);
  t.equal(DESIGNS.length * BELIEFS.length, 604_800);
  t.end();
});

void t.test('no delay is shortened, and a sufficient one is not changed', (t) => {
  const wrong = DESIGNS.find(({ row, neededMs, pairs: [pair] }) => {
    const headStartS = Math.max(
      row.baseA - row.baseB - row.randomB,
      row.baseB - row.baseA - row.randomA,
    );
    const isSufficient = row.priorityS === 0 && 1000 * headStartS > neededMs;
    const addedMs = pair.addedDelay?.delayMs ?? 0;
    return (
      addedMs < 0 || pair.priorityDelayMs < 1000 * row.priorityS || (isSufficient && addedMs > 0)
    );
  });
  t.same(wrong?.row, undefined);
  t.end();
});

void t.test('the fencer sends "off" within the times that the model uses', (t) => {
  const wrong = DESIGNS.filter(({ row }) => row.dischargeS === 3 && row.drilledMs === undefined)
    .flatMap(({ row, pairs }, seed) => pairs.map((pair) => ({ row, pair, seed })))
    .find(({ pair, seed }) => {
      const favorite = [undefined, A, B][seed % 3];
      const delayMs = milliseconds(requestDelayMs(pair, favorite));
      const atMs = offTime(bench(pair.fencer, seed), pair.peer, { delayMs });
      const [leastMs, mostMs] = offWindow(pair, favorite, false);
      return atMs < leastMs || atMs > mostMs;
    });
  t.same(wrong?.row, undefined);
  t.end();
});

/** Tests the waits of decision 39, with which one node of a pair lets the other fence first. */
import { nodeName } from '@holdfast/base';
import {
  type FencingPair,
  fenceTurnAgainst,
  fenceYieldMs,
  longestFenceTurnMs,
  planFenceYield,
  priorityTieDelayMs,
} from '@holdfast/fencing';
import t from 'tap';
import { bmc, config, device, level } from './support/device.ts';

const [self, peer] = [nodeName('a'), nodeName('b')];

/** Returns the pair as `a` sees it, with the parameters of the devices that fence `a` and `b`. */
function pair(ofSelf = {}, ofPeer = {}, priorityDelayMs = 0): FencingPair {
  return { fencer: config([bmc('a', ofSelf), bmc('b', ofPeer)]), self, peer, priorityDelayMs };
}

const base = (seconds: number) => ({ pcmk_delay_base: `${seconds}s` });
const added = (target: string, delayMs: number) => ({
  addedDelay: { target: nodeName(target), delayMs },
});
const TIE = pair({}, {}, 10_000);
const NO_RACE = { ...TIE, fencer: config([bmc('a')]) };

void t.test('in a tie, the nodes wait two and three times the priority delay', (t) => {
  const rows: [string, FencingPair, number[]][] = [
    ['no other delay', TIE, [20_000, 30_000]],
    ['delays 3 s apart', pair(base(3), {}, 10_000), [20_000, 30_000]],
    ['overlapping delays', pair(base(9), { pcmk_delay_max: '9s' }, 10_000), [20_000, 30_000]],
    ['a longer delay protects this node', pair(base(4), {}, 10_000), [0, 0]],
    ['a longer delay protects the peer', pair({}, base(4), 10_000), [0, 0]],
    ['an added delay protects this node', { ...TIE, ...added('a', 4000) }, [0, 0]],
    ['an added delay of 3 s', { ...TIE, ...added('a', 3000) }, [20_000, 30_000]],
    [
      'an added delay cancels another',
      { ...pair({}, base(9), 10_000), ...added('a', 9000) },
      [20_000, 30_000],
    ],
    ['no priority delay', pair(), [0, 0]],
    ['only one node can be fenced', NO_RACE, [0, 0]],
  ];
  for (const [why, each, waits] of rows)
    t.strictSame([priorityTieDelayMs(each, true), priorityTieDelayMs(each, false)], waits, why);
  t.end();
});

void t.test('the wait for a tie ends midway between the times at which the peer may act', (t) => {
  const rows: [string, FencingPair, number, number][] = [
    ['the peer resumes a full head start later', TIE, 45_000, 30_000],
    ['between the priority delay and resuming', TIE, 44_000, 27_000],
    ['the gaps are equal', TIE, 20_000, 5000],
    ['the peer resumes before the priority delay ends', TIE, 8000, 4000],
    ['the peer has already resumed', TIE, -8000, 0],
    ["the devices' delays shift the gap", pair(base(3), base(1), 10_000), 30_000, 21_000],
  ];
  for (const [why, each, resumesMs, waitMs] of rows)
    t.equal(priorityTieDelayMs(each, false, resumesMs), waitMs, why);
  t.equal(
    priorityTieDelayMs(pair({}, {}, 20_000), false, 75_000),
    60_000,
    'the limit is just sufficient',
  );
  t.equal(priorityTieDelayMs(pair({}, {}, 2000), true, 18_000), 4000, 'never longer than a tie');
  t.end();
});

void t.test('a turn covers the delays of every level, and a head start of at least 15 s', (t) => {
  const twoLevels = config(
    [bmc('a'), bmc('b', base(2)), device('pdu', base(6))],
    [level('b', 1, 'bmc-b'), level('b', 2, 'pdu')],
  );
  const rows: [string, FencingPair, number, number, number][] = [
    ['no delay', pair(), 0, 5000, 15_000],
    ['a long delay', pair({}, { pcmk_delay_max: '20s' }), 20_000, 25_000, 20_000],
    ['an added delay', { ...pair({}, base(1)), ...added('b', 7000) }, 8000, 13_000, 15_000],
    [
      'a delay that is added for the other node',
      { ...pair(), ...added('a', 7000) },
      0,
      5000,
      15_000,
    ],
    ['a long discharge time', pair({}, { discharge_time: '20s' }), 0, 5000, 24_000],
    ['a priority delay', pair({}, base(8), 10_000), 18_000, 23_000, 18_000],
    ['a tie', TIE, 10_000, 35_000, 15_000],
    ['two levels', { ...pair(), fencer: twoLevels }, 6000, 17_000, 15_000],
  ];
  for (const [why, each, delayMs, sendMs, headStartMs] of rows)
    t.strictSame(fenceTurnAgainst(each, peer), { delayMs, sendMs, headStartMs }, why);
  t.end();
});

void t.test('both nodes derive the same yield, and the same wait for a restarted daemon', (t) => {
  const rows: [string, FencingPair, number, number][] = [
    ['no delay', pair(), 20_000, 9000],
    ['one delay', pair(base(20)), 45_000, 29_000],
    ['a tie', TIE, 50_000, 100_000],
    ['a tie with unequal turns', pair(base(2), {}, 20_000), 89_000, 178_000],
  ];
  for (const [why, each, yieldMs, turnMs] of rows)
    for (const seen of [each, { ...each, self: peer, peer: self }])
      t.strictSame([fenceYieldMs(seen), longestFenceTurnMs(seen)], [yieldMs, turnMs], why);
  t.end();
});

void t.test('a node yields only if its fencing ends before a restarted peer resumes', (t) => {
  const rows: [string, FencingPair, number | undefined, number, number][] = [
    ['the peer never resumes', pair(), undefined, 20_000, 0],
    ['just in time', pair(), 35_000, 20_000, 0],
    ['too late', pair(), 34_000, 0, 1000],
    ["the delay of this node's fencing helps", pair(base(20)), 40_000, 0, 5000],
    ["the delay of the peer's fencing harms", pair({}, base(20)), 40_000, 0, 45_000],
    ['a tie', TIE, 60_000, 0, 35_000],
    ['only one node can be fenced', NO_RACE, undefined, 0, 0],
  ];
  for (const [why, each, resumesMs, yieldMs, missingMs] of rows)
    t.strictSame(planFenceYield(each, resumesMs), { yieldMs, missingMs }, why);
  t.end();
});

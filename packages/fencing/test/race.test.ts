/** Tests the forecast of `crm fence race`. */
import { nodeName } from '@holdfast/base';
import { type FenceDevice, forecastRace } from '@holdfast/fencing';
import t from 'tap';
import type { RaceCluster } from '#src/race.js';
import { bmc, config, device, deviceOf, level } from './support/device.ts';

/** Each letter is a node. A side with half of the nodes is quorate, and a split is detected after 1 s. */
function forecast(letters: string, devices: FenceDevice[], more: Partial<RaceCluster> = {}) {
  const nodes = Array.from(letters, nodeName);
  return forecastRace({
    ...{ nodes, fencer: config(devices), detectMs: 1000, priorityDelayMs: () => 0 },
    isQuorate: (side) => 2 * side.length >= nodes.length,
    executorOf: ({ action }, side) => (action === 'off' ? side[0] : undefined),
    ...more,
  });
}

/** Returns the survivors, whether the split is safe, and the verdict. */
function outcome(sides: string, devices: FenceDevice[], more: Partial<RaceCluster> = {}) {
  const { cuts } = forecast(sides.replace('|', ''), devices, more);
  const cut = cuts.find((each) => each.sides.map((side) => side.join('')).join('|') === sides);
  return [cut?.survivors.join(''), cut?.isSafe, cut?.verdict];
}

const delayed = (node: string, delay: string, more = {}) =>
  bmc(node, { pcmk_delay_base: delay, ...more });
const PAIR = [bmc('a'), bmc('b')];

void t.test('every split of up to six nodes is listed once', (t) => {
  const splits = (letters: string) =>
    forecast(letters, []).cuts.map(({ sides }) => sides.map((side) => side.join('')).join('|'));
  t.strictSame(splits(''), []);
  t.strictSame(splits('a'), []);
  t.strictSame(splits('abc'), ['a|bc', 'ab|c', 'ac|b']);
  t.equal(new Set(splits('abcdef')).size, 31);
  t.matchOnly(splits('abcdefg'), [/^a\|/, /^b\|/, /^c\|/, /^d\|/, /^e\|/, /^f\|/, 'g|abcdef']);
  t.end();
});

void t.test('the notes state the limits of the forecast', (t) => {
  const times = 'times are measured from the split';
  for (const [letters, notes] of [
    ['a', ['cannot be partitioned', times]],
    ['ab', [times]],
    ['abcdef', [times]],
    ['abcdefg', ['with more than 6 nodes', times]],
  ] as const)
    t.matchOnly(forecast(letters, []).notes, notes, letters);
  t.end();
});

void t.test('a command is sent after the detection and all delays of the first level', (t) => {
  const fencer = config(
    [
      deviceOf('fence-manual', 'person'),
      device('p1', { pcmk_delay_base: '2s', pcmk_delay_max: '5s', pcmk_off_timeout: '7s' }),
      device('p2', { delay: '1' }),
      bmc('b'),
    ],
    [level('b', 1, 'person'), level('b', 2, 'p1', 'p2'), level('b', 3, 'bmc-b')],
  );
  const first = (more: Partial<RaceCluster>) =>
    forecast('ab', [], { fencer, ...more }).cuts[0]?.shots[0];
  const rows: [Partial<RaceCluster>, number, number][] = [
    [{}, 4000, 7000],
    [{ priorityDelayMs: () => 10_000 }, 14_000, 17_000],
    [{ yieldMs: () => 20_000 }, 24_000, 27_000],
    [{ yieldMs: () => 20_000, skipsDelays: true }, 1000, 1000],
  ];
  for (const [more, leastMs, mostMs] of rows)
    t.strictSame(first(more), {
      ...{ by: 'a', target: 'b', devices: ['p1', 'p2'] },
      ...{ leastMs, mostMs, timeoutMs: 67_000, dischargeMs: 3000 },
    });
  t.end();
});

void t.test('only a quorate side with a device and a member to run it fences', (t) => {
  const rows: [FenceDevice[], Partial<RaceCluster>, string[]][] = [
    [PAIR, {}, ['b', 'a']],
    [[bmc('a')], {}, ['a']],
    [PAIR, { isQuorate: ([node]) => node === 'a' }, ['b']],
    [PAIR, { isQuorate: ([node]) => node === 'b' }, ['a']],
    [PAIR, { executorOf: () => undefined }, []],
    [PAIR, { isFencingDisabled: true }, []],
  ];
  for (const [devices, more, targets] of rows)
    t.strictSame(
      forecast('ab', devices, more).cuts[0]?.shots.map(({ target }) => target),
      targets,
    );
  t.end();
});

void t.test('splits without a race', (t) => {
  const [noQuorum, disabled] = [{ isQuorate: () => false }, { isFencingDisabled: true }];
  const onlyA = { isQuorate: (side: readonly string[]) => side.includes('a') };
  const rows: [string, FenceDevice[], Partial<RaceCluster>, [string, boolean, RegExp]][] = [
    ['a|b', PAIR, noQuorum, ['ab', true, /^neither side has quorum/]],
    ['a|b', PAIR, { ...noQuorum, ...disabled }, ['ab', true, /^neither side has quorum/]],
    ['a|bc', PAIR, disabled, ['abc', false, /MAY RUN TWICE/]],
    ['a|b', [], { ...disabled, isHotStandbyOnly: true }, ['ab', true, /hot standbys/]],
    ['a|b', PAIR, onlyA, ['a', true, /^a has quorum and survives$/]],
    ['a|bc', PAIR, {}, ['bc', true, /^b and c have quorum and survive$/]],
    ['a|bcd', PAIR, onlyA, ['a', false, /^a has quorum, but there is no fence device for c, d,/]],
    ['a|b', [], {}, ['ba', false, /no device can fence either.*crm fence confirm/]],
    ['a|b', [bmc('a')], {}, ['b', false, /no device can fence b, so that side fences the other/]],
    ['ab|cd', [bmc('c'), bmc('d')], {}, ['ab', false, /no device can fence a, b, so/]],
  ];
  for (const [sides, devices, more, expected] of rows)
    t.match(outcome(sides, devices, more), expected, String(expected[2]));
  t.end();
});

void t.test('a side wins only with a head start beyond the skew and the discharge time', (t) => {
  const slow = bmc('b', { discharge_time: '2s' });
  const rows: [FenceDevice[], string, RegExp][] = [
    [PAIR, '', /within 3s: BOTH MAY GO DOWN/],
    [[delayed('a', '3s'), bmc('b')], '', /BOTH MAY GO DOWN/],
    [[bmc('a'), delayed('b', '3s')], '', /BOTH MAY GO DOWN/],
    [[delayed('a', '5s'), slow], '', /within 5s: BOTH MAY GO DOWN/],
    [[delayed('a', '9s'), bmc('b', { pcmk_delay_max: '6s' })], '', /BOTH MAY GO DOWN/],
    [[delayed('a', '6s'), slow], 'a', /^a survives if bmc-b acts within 1s;/],
    [[bmc('a'), delayed('b', '4s')], 'b', /^b survives if bmc-a acts within 1s;/],
  ];
  for (const [devices, winner, verdict] of rows) {
    const [survivors, ...rest] = outcome('a|b', devices);
    t.equal(survivors, winner);
    t.match(rest, [winner !== '', verdict]);
  }
  t.end();
});

void t.test("the verdict compares the head start with the timeout of the winner's device", (t) => {
  for (const [delay, verdict] of [
    ['13s', /within 10s; to cover its full timeout, increase the delay by 20s$/],
    ['14s', /within 11s; .* or set pcmk_off_timeout \(now 30s\) below that time$/],
    ['33s', /^a survives, even if bmc-b takes the full timeout of 30s$/],
  ] as const) {
    const devices = [delayed('a', delay), bmc('b', { pcmk_off_timeout: '30s' })];
    t.match(outcome('a|b', devices), ['a', true, verdict], delay);
  }
  t.end();
});

void t.test("the winner's last command must precede the loser's first", (t) => {
  const devices = [
    ...[delayed('a', '20s'), delayed('b', '40s')],
    ...[delayed('c', '5s', { pcmk_off_timeout: '5s' }), bmc('d', { pcmk_off_timeout: '20s' })],
  ];
  t.match(outcome('ab|cd', devices), [
    ...['ab', true],
    /^a and b survive if bmc-c, bmc-d acts within 12s; .*\(now 20s\)/,
  ]);
  t.end();
});

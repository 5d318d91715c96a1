/** Tests the delays that the cluster adds. The fencer's exhaustive model checks that they make every race safe. */
import { nodeName } from '@holdfast/base';
import { type FenceDevice, type FencingConfig, withSafeHeadStart } from '@holdfast/fencing';
import t from 'tap';
import { bmc, config, device, deviceOf, level } from './support/device.js';

const [self, peer] = [nodeName('a'), nodeName('b')];

function delaysOf(fencer: FencingConfig, priorityDelayMs = 0, drilledMs?: number) {
  const facts = { first: self, detectMs: 6600, drilledMs: () => drilledMs };
  const pair = withSafeHeadStart({ fencer, self, peer, priorityDelayMs }, facts);
  return [pair.addedDelay?.target, pair.addedDelay?.delayMs, pair.priorityDelayMs];
}

function withKdump(nodes: readonly string[], delayOfB: string): FencingConfig {
  return config(
    [
      deviceOf('fence_kdump', 'kdump'),
      deviceOf('fence_ipmilan', 'a'),
      deviceOf('fence_ipmilan', 'b', { pcmk_delay_base: delayOfB }),
    ],
    [...nodes.map((node) => level(node, 1, 'kdump')), level('a', 2, 'a'), level('b', 2, 'b')],
  );
}

void t.test('the delay of the level after fence_kdump decides the race', (t) => {
  t.same(delaysOf(withKdump(['a', 'b'], '15s')), [undefined, undefined, 0]);
  t.same(delaysOf(withKdump(['a', 'b'], '0')), ['a', 15_000, 0]);
  t.same(delaysOf(withKdump(['b'], '0')), ['b', 15_000, 0], 'the node that is fenced later wins');
  const { devices, levels } = withKdump([], '0');
  const conditional = config(
    [...devices, deviceOf('fence_heuristics_ping', 'ping')],
    [...levels, level('b', 1, 'ping', 'kdump')],
  );
  t.same(delaysOf(conditional), ['b', 15_000, 0], 'a condition precedes fence_kdump');
  t.end();
});

void t.test('a priority delay that is served twice must outweigh the devices', (t) => {
  t.same(delaysOf(withKdump([], '30s'), 15_000), [undefined, undefined, 15_000]);
  t.same(delaysOf(withKdump(['a', 'b'], '30s'), 15_000), [undefined, undefined, 45_000]);
  t.end();
});

void t.test('the msgwait in the drill of a shared disk does not lengthen the delay', (t) => {
  const fencer = config([
    deviceOf('fence-sbd', 'sbd', { pcmk_delay_base: 'a:10s', pcmk_host_list: 'a b' }),
  ]);
  t.same(delaysOf(fencer, 0, 120_000), [undefined, undefined, 0]);
  t.end();
});

void t.test('a person and a watchdog take part in no race', (t) => {
  for (const agent of ['fence-manual', 'fence-watchdog'])
    t.same(delaysOf(config([deviceOf(agent, 'x', { pcmk_host_check: 'none' })])), [
      undefined,
      undefined,
      0,
    ]);
  t.end();
});

/** Returns a pair whose devices have the given delays in seconds, such as `5` or `5-9`. */
function delayed(ofA: string, ofB: string, more = {}): FencingConfig {
  const delays = (range: string) => {
    const [least = '', most = least] = range.split('-');
    return { pcmk_delay_base: least, pcmk_delay_max: most, ...more };
  };
  return config([bmc('a', delays(ofA)), bmc('b', delays(ofB))]);
}

void t.test('a head start that is too short is extended', (t) => {
  const rows: [string, FencingConfig, number | undefined, [string?, number?]][] = [
    ['no delays', delayed('0', '0'), undefined, ['a', 15_000]],
    ['3 s apart', delayed('2', '5'), undefined, ['b', 12_000]],
    ['overlapping', delayed('4-20', '0-6'), undefined, ['a', 17_000]],
    [
      'further apart, but too close for an untested device',
      delayed('5', '1'),
      undefined,
      ['a', 3000],
    ],
    ['just enough', delayed('7', '0'), undefined, []],
    ['a discharge time', delayed('7', '0', { discharge_time: '2s' }), undefined, ['a', 2000]],
    ['a fast drill', delayed('4', '0'), 999, []],
    ['a drill that uses up the head start', delayed('4', '0'), 1000, ['a', 1000]],
    ['a drill of more than 15 s', delayed('0', '0'), 20_500, ['a', 24_000]],
  ];
  for (const [why, fencer, drilledMs, [target, addedMs]] of rows)
    t.strictSame(delaysOf(fencer, 0, drilledMs), [target, addedMs, 0], why);
  t.end();
});

void t.test('both nodes protect the same node', (t) => {
  const twoLevels = config(
    [bmc('a'), bmc('b'), device('pdu', { pcmk_delay_base: 'b:9s' })],
    ['a', 'b'].flatMap((node) => [level(node, 1, `bmc-${node}`), level(node, 2, 'pdu')]),
  );
  const facts = { first: self, detectMs: 6600, drilledMs: () => undefined };
  for (const [fencer, target] of [
    [delayed('0', '0'), 'a'],
    [twoLevels, 'b'],
  ] as const)
    for (const nodes of [
      { self, peer },
      { self: peer, peer: self },
    ])
      t.equal(
        withSafeHeadStart({ fencer, ...nodes, priorityDelayMs: 0 }, facts).addedDelay?.target,
        target,
      );
  t.end();
});

void t.test('the slowest drill of a level counts, once all its devices have one', (t) => {
  const fencer = config(
    [bmc('a', { pcmk_delay_base: '4s' }), device('p1'), device('p2')],
    [level('a', 1, 'bmc-a'), level('b', 1, 'p1', 'p2')],
  );
  const addedMs = (times: Record<string, number>) => {
    const drilledMs = (_: unknown, { id }: FenceDevice) => times[id];
    const pair = { fencer, self, peer, priorityDelayMs: 0 };
    return withSafeHeadStart(pair, { first: self, detectMs: 6600, drilledMs }).addedDelay?.delayMs;
  };
  t.equal(addedMs({ p1: 500 }), 6000);
  t.equal(addedMs({ p1: 500, p2: 1500 }), 4000);
  t.end();
});

void t.test("a priority delay must outweigh the devices' delays, or be outweighed", (t) => {
  const rows: [string, FencingConfig, number, [string | undefined, number | undefined, number]][] =
    [
      ['long enough', delayed('0', '0'), 7000, [undefined, undefined, 7000]],
      ['too short', delayed('0', '0'), 5000, [undefined, undefined, 7000]],
      ['within the skew', delayed('0', '0'), 2000, [undefined, undefined, 15_000]],
      ['the devices decide a tie', delayed('5', '0'), 20_000, ['a', 2000, 20_000]],
      ['just outweighed', delayed('19', '2'), 10_000, [undefined, undefined, 10_000]],
      ['almost outweighed', delayed('18', '2'), 10_000, [undefined, undefined, 31_000]],
    ];
  for (const [why, fencer, priorityDelayMs, expected] of rows)
    t.strictSame(delaysOf(fencer, priorityDelayMs), expected, why);
  t.end();
});

/** Tests the cases of the added delays that the exhaustive model of the fencer lacks. */
import { nodeName } from '@holdfast/base';
import { type FenceDevice, type FencingConfig, withSafeHeadStart } from '@holdfast/fencing';
import t from 'tap';
import { config, device, level } from './support/device.js';

const [self, peer] = [nodeName('a'), nodeName('b')];

function of(agent: string, id: string, parameters: Record<string, string> = {}): FenceDevice {
  return { ...device(id, parameters), agent };
}

function delaysOf(fencer: FencingConfig, priorityDelayMs = 0, drilledMs?: number) {
  const facts = { first: self, detectMs: 6600, drilledMs: () => drilledMs };
  const pair = withSafeHeadStart({ fencer, self, peer, priorityDelayMs }, facts);
  return [pair.addedDelay?.target, pair.addedDelay?.delayMs, pair.priorityDelayMs];
}

function withKdump(nodes: readonly string[], delayOfB: string): FencingConfig {
  return config(
    [
      of('fence_kdump', 'kdump'),
      of('fence_ipmilan', 'a'),
      of('fence_ipmilan', 'b', { pcmk_delay_base: delayOfB }),
    ],
    [...nodes.map((node) => level(node, 1, 'kdump')), level('a', 2, 'a'), level('b', 2, 'b')],
  );
}

void t.test('the delay of the level after fence_kdump decides the race', (t) => {
  t.same(delaysOf(withKdump(['a', 'b'], '15s')), [undefined, undefined, 0]);
  t.same(delaysOf(withKdump(['a', 'b'], '0')), ['a', 15_000, 0]);
  t.same(delaysOf(withKdump(['b'], '0')), ['b', 15_000, 0], 'the node that is fenced later wins');
  t.end();
});

void t.test('a priority delay that is served twice must outweigh the devices', (t) => {
  t.same(delaysOf(withKdump([], '30s'), 15_000), [undefined, undefined, 15_000]);
  t.same(delaysOf(withKdump(['a', 'b'], '30s'), 15_000), [undefined, undefined, 45_000]);
  t.end();
});

void t.test('the msgwait in the drill of a shared disk does not lengthen the delay', (t) => {
  const fencer = config([
    of('fence-sbd', 'sbd', { pcmk_delay_base: 'a:10s', pcmk_host_list: 'a b' }),
  ]);
  t.same(delaysOf(fencer, 0, 120_000), [undefined, undefined, 0]);
  t.end();
});

void t.test('a person and a watchdog take part in no race', (t) => {
  for (const agent of ['fence-manual', 'fence-watchdog'])
    t.same(delaysOf(config([of(agent, 'x', { pcmk_host_check: 'none' })])), [
      undefined,
      undefined,
      0,
    ]);
  t.end();
});

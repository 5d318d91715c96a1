/** Reboots with one or several devices, and fencing delays: rows 22 to 24, 41 to 45. */
import assert from 'node:assert/strict';
import { milliseconds } from '@holdfast/base';
import type { Row } from '../row.ts';
import { bad, budgetS, config, device, level, withStand } from './stand.ts';
import type { FencingConfig } from '@holdfast/fencing';

/**
 * Returns a scenario that reboots n3. `must` lists the actions that the devices receive, including the "on" that
 * follows the response.
 */
function reboot(setup: FencingConfig, must: readonly string[], by: string): () => Promise<void> {
  return () =>
    withStand(setup, async ({ fence, rest, ran }) => {
      assert.equal(await fence('n3', 'reboot'), `fenced n3 by ${by}`);
      await rest();
      // The devices are switched on concurrently.
      const offs = must.filter((line) => line.startsWith('off ')).length;
      assert.deepEqual([...ran().slice(0, offs), ...ran().slice(offs).sort()], must);
    });
}

/** A level of two devices, of which the second does not support "on". */
const PAIR = config([device('d1'), device('d2', {}, 'dummy_no_on')], [level(1, 'd1', 'd2')]);

/**
 * Checks that the time limit of a reboot is the sum of the off timeouts, and that `pcmk_reboot_timeout` does not
 * extend it.
 */
function patience(): void {
  const times = (off: string, whole: string): Record<string, string> => ({
    pcmk_off_timeout: off,
    pcmk_reboot_timeout: whole,
  });
  const devices = [device('d1', times('1s', '10s')), device('d2', times('2s', '20s'))];
  assert.equal(budgetS(config(devices, PAIR.levels, 5), 'reboot'), 3);
}

const COMPLEX = [
  ...['bad1', 'bad2'].map((id) => bad(id)),
  ...['good1', 'good2', 'good3'].map((id) => device(id)),
];

export const REBOOTS: readonly Row[] = [
  {
    number: 22,
    name: 'an agent without a reboot action is called with off',
    run: reboot(config([device('a', {}, 'dummy_no_reboot')]), ['off a', 'on a'], 'a'),
  },
  {
    number: 23,
    name: 'an agent with a reboot action is also called with off, which can be confirmed',
    run: reboot(config([device('a')]), ['off a', 'on a'], 'a'),
  },
  {
    number: 24,
    name: 'the requested delay applies once, and each device adds its own',
    run: delays,
  },
  {
    number: 41,
    name: 'both devices of a level are switched off before either is switched on',
    run: (): Promise<void> => {
      patience();
      return reboot(PAIR, ['off d1', 'off d2', 'on d1', 'refused-on d2'], 'd1+d2')();
    },
  },
  {
    number: 42,
    name: 'a device whose reboot action is off stays off',
    run: reboot(
      config(
        [device('d1', { pcmk_reboot_action: 'off' }), device('d2', {}, 'dummy_no_on')],
        [level(1, 'd1', 'd2')],
      ),
      ['off d1', 'off d2', 'refused-on d2'],
      'd1+d2',
    ),
  },
  {
    number: 43,
    name: 'an on action that must run on the target is left to the target',
    run: reboot(
      config(
        ['d1', 'd2'].map((id) => device(id, {}, 'dummy_auto_unfence')),
        [level(1, 'd1', 'd2')],
      ),
      ['off d1', 'off d2'],
      'd1+d2',
    ),
  },
  {
    number: 44,
    name: 'a level with two devices is tried after a failed level',
    run: reboot(
      config(COMPLEX, [level(1, 'bad1'), level(2, 'good1', 'good2')]),
      ['off bad1', 'off good1', 'off good2', 'on bad1', 'on good1', 'on good2'],
      'good1+good2',
    ),
  },
  {
    number: 45,
    name: 'devices after a failed device are not called',
    run: reboot(
      config(COMPLEX, [level(1, 'bad1'), level(2, 'good1', 'bad2', 'good3'), level(3, 'good2')]),
      // Every device that may have executed its "off" is switched on again.
      [
        'off bad1',
        'off good1',
        'off bad2',
        'off good2',
        'on bad1',
        'on bad2',
        'on good1',
        'on good2',
      ],
      'good2',
    ),
  },
];

/**
 * Returns a configuration with delays. `second` is the length of one nominal second in milliseconds, so that the test
 * can run faster than the times in the acceptance list.
 */
function delayed(second: number): FencingConfig {
  const base = (seconds: number, most?: number): Record<string, string> => ({
    pcmk_delay_base: `${seconds * second}ms`,
    ...(most === undefined ? {} : { pcmk_delay_max: `${most * second}ms` }),
  });
  const devices = [
    device('a', base(1)),
    bad('b', base(1)),
    device('c', base(1, 2)),
    device('d', base(2, 1)),
    device('e'),
  ];
  return config(devices, [level(1, 'a', 'b'), level(2, 'c', 'd', 'e')], 120);
}

async function delays(): Promise<void> {
  assert.equal(budgetS(delayed(1000), 'off', 1000), 727);
  await withStand(delayed(100), async ({ fence, notes }) => {
    const from = performance.now();
    const end = await fence('n3', { action: 'off', delayMs: milliseconds(100) });
    assert.equal(end, 'fenced n3 by c+d+e');
    const said = notes().flatMap(
      (text) => /^(\w) is waiting (\d+) ms/.exec(text)?.slice(1, 3) ?? [],
    );
    const [chance = ''] = said.splice(5, 1);
    assert.deepEqual(said, ['a', '200', 'b', '100', 'c', 'd', '100'], 'and e does not wait');
    assert.ok(Number(chance) >= 100 && Number(chance) <= 200, `c waits ${chance} ms`);
    assert.ok(notes().some((text) => /^d: pcmk_delay_base is longer/.test(text)));
    assert.ok(performance.now() - from >= 400 + Number(chance), 'and it was waited');
  });
}

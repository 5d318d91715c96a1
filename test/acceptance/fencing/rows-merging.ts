/** Merging of identical requests into one job: rows 37 to 40. */
import assert from 'node:assert/strict';
import type { Row } from '../row.ts';
import { config, device, level, withStand } from './stand.ts';
import type { FencingConfig } from '@holdfast/fencing';

const SLOW = device('slow', { work: '0.3' });

function merged(setup: FencingConfig, requests: number): () => Promise<void> {
  return () =>
    withStand(setup, async ({ fence, ran }) => {
      const ends = await Promise.all(Array.from({ length: requests }, () => fence('n3', 'off')));
      assert.deepEqual(ends, Array(requests).fill('fenced n3 by slow'));
      assert.deepEqual(ran(), ['off slow']);
    });
}

export const MERGING: readonly Row[] = [
  { number: 37, name: 'two identical requests are merged', run: merged(config([SLOW]), 2) },
  {
    number: 38,
    name: 'five requests for a slow device are merged',
    run: merged(config([SLOW]), 5),
  },
  {
    number: 39,
    name: 'requests that use levels are merged',
    run: merged(config([SLOW], [level(1, 'slow')]), 5),
  },
  {
    number: 40,
    name: 'requests with different targets or actions are not merged',
    run: () =>
      withStand(config([SLOW]), async ({ fence, journal }) => {
        const wishes = [fence('n2', 'off'), fence('n3', 'off'), fence('n3', 'on')];
        assert.deepEqual(await Promise.all(wishes), [
          'fenced n2 by slow',
          'fenced n3 by slow',
          'fenced n3 by slow',
        ]);
        const orders = journal().filter((line) => !line.startsWith('status'));
        assert.deepEqual(orders, ['off slow n2 n2', 'off slow n3 n3', 'on slow n3 n3']);
      }),
  },
];

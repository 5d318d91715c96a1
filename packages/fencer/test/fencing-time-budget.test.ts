/** Tests how the delays and queries of several devices add up. */
import { milliseconds } from '@holdfast/base';
import t from 'tap';
import { bench, config, device, DONE, FAILED, level, OFF } from './support/bench.ts';

const MAP = { pcmk_host_map: 'haone:1;hatwo:2' };

void t.test('the cluster-imposed delay applies once for each level', (t) => {
  const wish = { action: 'off', delayMs: milliseconds(10_000) } as const;
  const both = config(
    [device('left', MAP), device('right', MAP)],
    [level('hatwo', 1, 'left', 'right')],
  );
  const one = bench(both);
  t.match(one.ask('f', 'hatwo', wish, 0), [/left is waiting 10000 ms/]);
  t.same(one.respond(0, 10_000), [
    'info: the fencing delay for hatwo has expired',
    'run left off hatwo(2) #21',
  ]);
  one.answer(21, DONE, 10_100);
  t.same(
    one.answer(22, OFF, 10_200),
    ['run right off hatwo(2) #23'],
    'the second supply is cut immediately',
  );

  const other = bench(
    config([device('left', { ...MAP, pcmk_off_retries: '1' }), device('right', MAP)]),
  );
  other.ask('f', 'hatwo', wish, 0);
  t.equal(other.respond(0, 10_000).at(-1), 'run left off hatwo(2) #11');
  t.match(other.answer(11, FAILED, 10_100), [/trying right next/, /right is waiting 10000 ms/]);
  t.end();
});

void t.test('with pcmk_host_check=status, a device can fence a node that is already off', (t) => {
  const { ask, answer } = bench(config([device('board', { pcmk_host_check: 'status' })]));
  t.same(ask('f', 'hatwo', 'off', 0), ['run board status hatwo #1']);
  t.same(
    answer(1, OFF, 10),
    ['run board off hatwo #2'],
    'exit code 2 means that the device knows the node',
  );
  answer(2, DONE, 20);
  t.same(answer(3, OFF, 30), ['fenced hatwo (off) by board after 30 for f']);
  t.end();
});

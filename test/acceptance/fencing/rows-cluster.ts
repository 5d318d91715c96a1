/** Cluster-level fencing decisions: rows 61 to 72. */
import assert from 'node:assert/strict';
import { readNodeMachine } from '@holdfast/node';
import { ask, boot, cluster, configure, form, pass } from '@holdfast/node/test/support/cluster.js';
import { configuration, shots, three, two, words } from '@holdfast/node/test/support/fencing.js';
import type { Row } from '../row.ts';
import { config, device, withStand } from './stand.ts';

const FENCING = 'packages/node/fencing';
const RECORDS = 'packages/node/fence-records';

export const CLUSTER: readonly Row[] = [
  {
    number: 61,
    name: 'a second target waits for the device and gets its full timeout',
    run: queue,
  },
  {
    number: 62,
    name: 'delays can be set per node',
    run: () =>
      withStand(config([device('a', { pcmk_delay_base: 'n1:0;n2:400ms' })]), async (made) => {
        for (const target of ['n1', 'n3', 'n2']) await made.fence(target, 'off');
        assert.deepEqual(made.notes(), [
          'a is waiting 400 ms before fencing n2',
          'the fencing delay for n2 has expired',
        ]);
      }),
  },
  {
    number: 63,
    name: 'a delay above the maximum is capped and logged',
    run: (): Promise<void> => {
      const given = { pcmk_delay_base: '9s', pcmk_delay_max: '200ms' };
      return withStand(config([device('a', given)]), async ({ fence, notes }) => {
        assert.equal(await fence('n3', 'off'), 'fenced n3 by a');
        assert.match(notes()[0] ?? '', /pcmk_delay_base is longer than pcmk_delay_max/);
        assert.equal(notes()[1], 'a is waiting 200 ms before fencing n3');
      });
    },
  },
  {
    number: 64,
    name: 'the node with the higher priority survives a split',
    carriedBy: [[FENCING, 'fencing of the node with the higher priority is delayed']],
  },
  {
    number: 65,
    name: 'another member takes over if the fencing node fails',
    carriedBy: [[FENCING, 'another member takes over if the member that is fencing dies']],
  },
  {
    number: 66,
    name: 'a restarted target is distinguished from the fenced incarnation',
    carriedBy: [
      [RECORDS, 'fencing counts as done even if the node rejoins before the result is delivered'],
      [RECORDS, 'a node that returns while fencing is in progress is not readmitted'],
    ],
  },
  {
    number: 67,
    name: 'a running node exits when it learns that it was fenced',
    carriedBy: [[FENCING, 'a running node exits when it learns that it was fenced']],
  },
  {
    number: 68,
    name: 'a manual confirmation uses no device and is recorded as manual',
    run: confirm,
  },
  {
    number: 69,
    name: 'the history is bounded and identical on all nodes',
    carriedBy: [
      [
        'packages/controller/fence-history',
        'above 500 finished operations, the older half is dropped and pending ones are kept',
      ],
      [
        RECORDS,
        'the fencing history is the same on all nodes and survives a restart of all daemons',
      ],
    ],
  },
  {
    number: 70,
    name: 'after too many failures, fencing is not retried until something changes',
    carriedBy: [
      [RECORDS, 'fencing stops after the maximum number of attempts, until something changes'],
    ],
  },
  { number: 71, name: 'two targets are fenced concurrently or serially', run: concurrent },
  { number: 72, name: 'fencing without quorum is restricted', run: withoutQuorum },
];

async function queue(): Promise<void> {
  const slow = device('slow', { work: '1', pcmk_off_timeout: '9s' });
  await withStand(config([slow]), async ({ fence, journal, timeouts }) => {
    const from = performance.now();
    const ends = await Promise.all([fence('n1', 'off'), fence('n2', 'off')]);
    assert.deepEqual(ends, ['fenced n1 by slow', 'fenced n2 by slow']);
    assert.ok(performance.now() - from >= 2000, 'one after the other');
    const orders = journal().filter((line) => line.startsWith('off'));
    assert.deepEqual(orders, ['off slow n1 n1', 'off slow n2 n2']);
    const given = timeouts().filter((line) => line.startsWith('off'));
    assert.deepEqual(given, ['off slow 9000', 'off slow 9000']);
  });
}

function confirm(): Promise<void> {
  const { c, a, b } = two();
  c.device = { off: 1, status: 0 };
  a.isUp = false;
  form(c, [b]);
  assert.equal(b.runs.has('web'), false, 'not proven off, not replaced');
  const asked = shots(c).length;
  ask(c, b, { kind: 'confirm-fenced', node: a.name, by: 'root' });
  assert.equal(b.runs.has('web'), true);
  assert.equal(shots(c).length, asked, 'no device is asked any more');
  const last = readNodeMachine(b.machine).fences.at(-1);
  assert.deepEqual([last?.state, last?.devices, last?.detail], ['done', [], 'confirmed by root']);
  return Promise.resolve();
}

/**
 * Checks whether two targets are fenced concurrently or sequentially, depending on the setting. Each agent takes half
 * a second.
 */
async function concurrent(): Promise<void> {
  const devices = ['n1', 'n2'].map((node) =>
    device(`for-${node}`, { pcmk_host_list: node, work: '0.5' }),
  );
  for (const isConcurrent of [true, false]) {
    await withStand({ ...config(devices), isConcurrent }, async ({ fence, journal }) => {
      await Promise.all([fence('n1', 'off'), fence('n2', 'off')]);
      const steps = journal().map((line) => line.split(' ').slice(0, 2).join(' '));
      const inTurn = ['off for-n1', 'status for-n1', 'off for-n2', 'status for-n2'];
      if (isConcurrent) assert.deepEqual(steps.slice(0, 2).sort(), ['off for-n1', 'off for-n2']);
      else assert.deepEqual(steps, inTurn);
    });
  }
}

/** Without quorum, the cluster may fence only members of its own partition, but an operator may fence any node. */
function withoutQuorum(): Promise<void> {
  const { c, a, d } = three();
  c.log.length = 0;
  form(c, [d]);
  pass(c, 30_000);
  assert.deepEqual(shots(c), []);
  assert.match(
    words(ask(c, d, { kind: 'fence', node: a.name, action: 'off' })()),
    /a confirmed off/,
  );
  assert.deepEqual(shots(c), ['c shoots a']);

  const names = ['a', 'b', 'c', 'd', 'e'];
  const wide = cluster(names, false);
  for (const host of wide.hosts) boot(wide, host);
  form(wide, wide.hosts);
  const [one, other] = wide.hosts;
  assert.ok(one !== undefined && other !== undefined);
  configure(wide, one, configuration(names, {}));
  assert.equal(one.runs.has('web'), true);
  wide.broken.add('web stop');
  wide.log.length = 0;
  form(wide, [one, other]);
  pass(wide, 5000);
  assert.deepEqual(shots(wide), ['b shoots a'], 'it could not stop what it may not run any more');
  return Promise.resolve();
}

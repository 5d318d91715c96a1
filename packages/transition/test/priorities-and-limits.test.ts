/** Tests which actions continue after a failure or an abort, and how many run concurrently. */
import t from 'tap';
import { INFINITY } from '@holdfast/base';
import { walkTransitionGraphAtOnce } from '#src/machine.js';
import { checkWalk, fence, notify, pseudo, run, type Walk } from './support/walk.js';

const WALKS: readonly Walk[] = [
  {
    why: 'where only some may, they go in the order of the graph: that of the resources, by priority',
    actions: [run(1), run(2, { after: [1] }), run(3), run(4)],
    limit: 1,
    script: [
      ['start', 'fire 1'],
      ['ok 1', 'fire 2'],
      ['ok 2', 'fire 3'],
      ['ok 3', 'fire 4'],
      ['ok 4', 'complete'],
    ],
  },
  {
    why: 'no node runs more operations than its limit allows; the others go on',
    actions: [run(1), run(2), run(3), run(4, { node: 'hatwo' })],
    jobs: 2,
    script: [
      ['start', 'fire 1, fire 2, fire 4'],
      ['ok 4', ''],
      ['ok 1', 'fire 3'],
      ['ok 2', ''],
      ['ok 3', 'complete'],
    ],
  },
  {
    why: 'monitors begin when nothing else can on their node, but are not deferred forever',
    actions: [
      run(1),
      run(2, { after: [1], task: 'monitor', intervalMs: 10_000 }),
      run(3),
      run(4, { after: [3], task: 'monitor', intervalMs: 10_000 }),
      run(5),
      run(6, { after: [5], task: 'monitor', intervalMs: 10_000 }),
      run(7),
    ],
    jobs: 1,
    script: [
      ['start', 'fire 1'],
      ['ok 1', 'fire 3'],
      ['ok 3', 'fire 5'],
      ['monitors-due', ''],
      ['ok 5', 'fire 2'],
      ['ok 2', 'fire 4'],
      ['ok 4', 'fire 6'],
      ['ok 6', 'fire 7'],
      ['ok 7', 'complete'],
    ],
  },
  {
    why: 'without a limit monitors begin in the order of the graph',
    actions: [run(1, { task: 'monitor', intervalMs: 10_000 }), run(2)],
    script: [
      ['start', 'fire 1, fire 2'],
      ['ok 1', ''],
      ['ok 2', 'complete'],
    ],
  },
  {
    why: 'a fence waits for no limit, and counts for none',
    actions: [run(1), run(2), fence(3)],
    limit: 1,
    script: [
      ['start', 'fire 1, fire 3'],
      ['ok 1', 'fire 2'],
      ['ok 3', ''],
      ['ok 2', 'complete'],
    ],
  },
  {
    why: 'a node takes part in no more migrations than the limit allows; other operations go on',
    actions: [
      run(1, { task: 'migrate_to', to: 'hatwo' }),
      run(2, { task: 'migrate_to', to: 'hatwo' }),
      run(3),
      run(4, { task: 'migrate_to', node: 'hathree', to: 'hatwo' }),
    ],
    migrations: 1,
    script: [
      ['start', 'fire 1, fire 3'],
      ['ok 3', ''],
      ['ok 1', 'fire 2'],
      ['ok 2', 'fire 4'],
      ['ok 4', 'complete'],
    ],
  },
  {
    why: 'a migration is a job for both of its nodes',
    actions: [run(1, { task: 'migrate_to', to: 'hatwo' }), run(2, { node: 'hatwo' }), run(3)],
    jobs: 1,
    script: [
      ['start', 'fire 1'],
      ['ok 1', 'fire 2, fire 3'],
      ['ok 2', ''],
      ['ok 3', 'complete'],
    ],
  },
  {
    why: 'after a failure only what has a higher priority is begun',
    actions: [
      run(1, { priority: 5 }),
      run(2, { after: [1], priority: 9 }),
      run(3),
      run(4, { after: [3], priority: 5 }),
      run(5, { after: [3], priority: 6 }),
    ],
    script: [
      ['start', 'fire 1, fire 3'],
      ['bad 1', ''],
      ['ok 3', 'fire 5'],
      ['ok 5', 'failed without 2 4'],
    ],
  },
  {
    why: 'a fence that failed holds up only what waits for it',
    actions: [fence(1), run(2, { after: [1] }), run(3), run(4, { after: [3] })],
    script: [
      ['start', 'fire 1, fire 3'],
      ['bad 1', ''],
      ['ok 3', 'fire 4'],
      ['ok 4', 'failed without 2'],
    ],
  },
  {
    why: 'instances are told how it ended, also after an abort',
    actions: [
      run(1),
      pseudo(2, { after: [1], priority: INFINITY }),
      notify(3, [2]),
      pseudo(4, { after: [3], priority: INFINITY }),
      run(5, { after: [4], priority: 9 }),
    ],
    script: [
      ['start', 'fire 1'],
      ['abort', ''],
      ['ok 1', 'fire 3'],
      ['ok 3', 'aborted without 5'],
    ],
  },
  {
    why: 'they are told of a failure as well, and what waits for a success does not go on from there',
    actions: [
      run(1),
      pseudo(2, { after: [1], priority: INFINITY }),
      notify(3, [2]),
      pseudo(4, { after: [3], priority: INFINITY }),
      run(5, { after: [4], priority: 9 }),
    ],
    script: [
      ['start', 'fire 1'],
      ['bad 1', 'fire 3'],
      ['ok 3', 'failed without 5'],
    ],
  },
  {
    why: 'a resource of the highest priority is not begun after an abort, nor behind a failure',
    actions: [
      run(1, { priority: INFINITY }),
      run(2, { after: [1], priority: INFINITY }),
      run(3),
      run(4, { after: [3], priority: INFINITY }),
    ],
    script: [
      ['start', 'fire 1, fire 3'],
      ['bad 1', ''],
      ['ok 3', 'failed without 2 4'],
    ],
  },
];

for (const each of WALKS) {
  void t.test(each.why, (t) => {
    checkWalk(t, each);
    t.end();
  });
}

void t.test('a dry run starts the same actions as a real execution', (t) => {
  const actions = [
    run(1, { after: [2] }),
    run(2),
    pseudo(3, { after: [2] }),
    run(4, { after: [9] }),
    run(5, { after: [3] }),
    run(6, { after: [5] }),
    run(7, { after: [5], priority: 9 }),
    notify(8, [5]),
  ];
  const graph = { actions, batchLimit: 1, migrationLimit: 1 };
  t.same(
    walkTransitionGraphAtOnce(graph, () => true),
    [2, 3, 5, 6, 7, 8, 1],
  );
  t.same(
    walkTransitionGraphAtOnce(graph, (id) => id !== 5),
    [2, 3, 5, 8],
  );
  t.end();
});

import t from 'tap';
import { checkWalk, pseudo, run, type Walk, walk } from './support/walk.js';

const WALKS: readonly Walk[] = [
  { why: 'an empty graph is complete at once', actions: [], script: [['start', 'complete']] },
  {
    why: 'what waits for an action that is not in the graph is never begun',
    actions: [run(1, { after: [9] }), run(2), run(3, { after: [1, 2] })],
    script: [
      ['start', 'fire 2'],
      ['ok 2', 'failed without 1 3'],
    ],
  },
  {
    why: 'an action waits for every one of its inputs',
    actions: [run(1), run(2), run(3, { after: [1, 2] })],
    script: [
      ['start', 'fire 1, fire 2'],
      ['ok 2', ''],
      ['ok 1', 'fire 3'],
      ['ok 3', 'complete'],
    ],
  },
  {
    why: 'no more are in flight than the batch limit allows',
    actions: [run(1), run(2), run(3)],
    limit: 2,
    script: [
      ['start', 'fire 1, fire 2'],
      ['ok 1', 'fire 3'],
      ['ok 2', ''],
      ['ok 3', 'complete'],
    ],
  },
  {
    why: 'an abort fires nothing new and waits for what is in flight',
    actions: [run(1), run(2), run(3, { after: [1] })],
    script: [
      ['start', 'fire 1, fire 2'],
      ['abort', ''],
      ['ok 1', ''],
      ['bad 2', 'aborted without 3'],
    ],
  },
  {
    why: 'an abort before the start runs nothing',
    actions: [run(1)],
    script: [
      ['abort', 'aborted without 1'],
      ['start', ''],
    ],
  },
  {
    why: 'a walk that was aborted with nothing left to do is complete',
    actions: [run(1)],
    script: [
      ['start', 'fire 1'],
      ['abort', ''],
      ['ok 1', 'complete'],
    ],
  },
  {
    why: 'pseudo actions are done as soon as they may be, and count for no limit',
    actions: [run(1), pseudo(2, { after: [1] }), pseudo(3, { after: [2] }), run(4, { after: [3] })],
    limit: 1,
    script: [
      ['start', 'fire 1'],
      ['ok 1', 'fire 4'],
      ['ok 4', 'complete'],
    ],
  },
  {
    why: 'pseudo actions are done even after an abort',
    actions: [run(1), pseudo(2, { after: [1] }), run(3, { after: [2] })],
    script: [
      ['start', 'fire 1'],
      ['abort', ''],
      ['ok 1', 'aborted without 3'],
    ],
  },
  {
    why: 'a circle does not hang: what waits for itself is left unrun',
    actions: [run(1, { after: [2] }), run(2, { after: [1] }), run(3)],
    script: [
      ['start', 'fire 3'],
      ['ok 3', 'failed without 1 2'],
    ],
  },
  {
    why: 'a graph that is nothing but a circle ends at once',
    actions: [run(1, { after: [1] })],
    script: [['start', 'failed without 1']],
  },
  {
    why: 'an input that is named twice counts once',
    actions: [run(1), run(2, { after: [1, 1] })],
    script: [
      ['start', 'fire 1'],
      ['ok 1', 'fire 2'],
      ['ok 2', 'complete'],
    ],
  },
  {
    why: 'a result that was not asked for, or comes twice, changes nothing',
    actions: [run(1), run(2, { after: [1] }), run(3, { after: [2] })],
    script: [
      ['start', 'fire 1'],
      ['ok 2', ''],
      ['ok 77', ''],
      ['ok 1', 'fire 2'],
      ['ok 1', ''],
      ['ok 2', 'fire 3'],
      ['bad 3', 'failed'],
    ],
  },
  {
    why: 'a finished walk says nothing more',
    actions: [run(1)],
    script: [
      ['start', 'fire 1'],
      ['ok 1', 'complete'],
      ['ok 1', ''],
      ['abort', ''],
    ],
  },
];

for (const each of WALKS) {
  void t.test(each.why, (t) => {
    checkWalk(t, each);
    t.end();
  });
}

void t.test('a postponed action blocks neither other actions nor an abort', (t) => {
  const actions = [run(1), run(2), run(3, { after: [1] })];
  const graph = { actions, batchLimit: 1, migrationLimit: 0 };
  t.same(walk(graph, ['start', 'postponed 1', 'ok 2', 'due 1', 'ok 1', 'ok 3']), [
    'fire 1',
    'fire 2',
    '',
    'fire 1',
    'fire 3',
    'complete',
  ]);
  t.same(walk(graph, ['start', 'postponed 1', 'abort', 'ok 2']), [
    'fire 1',
    'fire 2',
    '',
    'aborted without 1 3',
  ]);
  t.same(walk(graph, ['start', 'postponed 1', 'ok 2', 'abort']).at(-1), 'aborted without 1 3');
  t.end();
});

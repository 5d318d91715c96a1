/** Tests the timeline that a node draws from its own log after it has lost power. */
import type { ClusterEvent } from '#src/commands/history/merge.js';
import { makeTimeline } from '#src/commands/history/timeline/lanes.js';
import type { FenceRecord } from '@holdfast/ipc';
import t from 'tap';
import { FAILED } from '../../support/troubled-pair.js';

function line(seconds: number, event: string, fields = {}, node = 'haone'): ClusterEvent {
  return { atMs: seconds * 1000, event, fields, node, nodes: [node], severity: 'notice', text: '' };
}

const START = { resource: 'shop', task: 'start', intervalMs: 0, rc: 0 };
const BOTH = { members: ['haone', 'hatwo'] };
const BEFORE = [
  line(0, 'membership', BOTH),
  line(10, 'op-done', { node: 'haone', operation: START }),
];
const AFTER = [
  line(200, 'start'),
  line(201, 'membership', { members: ['haone'] }),
  line(205, 'membership', BOTH),
];
const FENCED: FenceRecord = {
  ...FAILED,
  ...{ target: 'haone', origin: 'hatwo', state: 'done', startedAtMs: 100_000, endedAtMs: 110_000 },
};

function draw(events: readonly ClusterEvent[], fences: readonly FenceRecord[]) {
  const subjects = {
    nodes: BOTH.members.map((name, at) => ({ name, id: String(at + 1), isOnline: true })),
    ...{ resources: [{ id: 'shop', active: ['hatwo'] }], links: [], devices: [], fences },
  };
  const { lanes } = makeTimeline({ decisions: [], events }, subjects, { fromMs: 0, toMs: 300_000 });
  return Object.fromEntries(
    lanes.map(({ name, spans }) => [
      name,
      spans
        .map(
          ({ state, fromMs, toMs }) =>
            `${state} ${Math.round(fromMs / 1000)}-${Math.round(toMs / 1000)}`,
        )
        .join(', '),
    ]),
  );
}

void t.test('a node that lost power is off, and its peer is not known meanwhile', (t) => {
  t.match(draw([...BEFORE, ...AFTER], [FENCED]), {
    haone: 'up 0-100, unknown 100-110, off 110-201, up 201-300',
    hatwo: 'up 0-100, unknown 100-205, up 205-300',
    shop: /^haone 10-100, hatwo 205-300$/,
  });
  t.end();
});

void t.test('without a record of fencing, the gap begins with the last event', (t) => {
  t.match(draw([...BEFORE, ...AFTER], []), { haone: 'up 0-10, unknown 10-201, up 201-300' });
  t.end();
});

void t.test('a clean shutdown stays off', (t) => {
  const events = [...BEFORE, line(50, 'goodbye', { node: 'haone' }), ...AFTER];
  t.match(draw(events, []), { haone: 'up 0-50, off 50-201, up 201-300' });
  t.end();
});

void t.test("the peer's log fills the gap", (t) => {
  const seen = line(100, 'membership', { members: ['hatwo'] }, 'hatwo');
  t.match(draw([...BEFORE, seen, ...AFTER], [FENCED]), {
    haone: 'up 0-100, down 100-201, up 201-300',
    hatwo: /^up 0-300$/,
  });
  t.end();
});

void t.test('a node that loses power again before it has joined does not blame its peer', (t) => {
  const brief = [line(120, 'start'), line(121, 'membership', { members: ['haone'] })];
  t.notMatch(draw([...BEFORE, ...brief, ...AFTER], [FENCED])['hatwo'], 'down');
  t.end();
});

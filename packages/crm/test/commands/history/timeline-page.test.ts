/** Tests the timeline page, including the close-ups for changes that are too short to see at full scale. */
import { timelineDetails } from '#src/commands/history/timeline/details.js';
import { timelinePage } from '#src/commands/history/timeline/page.js';
import type { Timeline, TimelineLane } from '#src/commands/history/timeline/states.js';
import { makeTimeline } from '#src/commands/history/timeline/lanes.js';
import { logFieldsInText } from '@holdfast/migration/log-fields';
import t from 'tap';
import { FAILED } from '../../support/troubled-pair.js';

const HOUR = 3_600_000;

function lane(
  kind: TimelineLane['kind'],
  name: string,
  ...spans: readonly (readonly [number, number, string])[]
): TimelineLane {
  return {
    kind,
    name,
    marks: [],
    spans: spans.map(([fromMs, toMs, state]) => ({ fromMs, toMs, state, text: '' })),
  };
}

const TIMELINE: Timeline = {
  ...{ fromMs: 0, toMs: 12 * HOUR, nodes: ['haone', 'hatwo'], decisions: [] },
  lanes: [
    lane('node', 'haone', [0, 12 * HOUR, 'up']),
    lane('node', 'hatwo', [0, HOUR, 'up'], [HOUR, 5 * HOUR, 'down'], [5 * HOUR, 12 * HOUR, 'up']),
    lane('resource', 'web<', [0, HOUR, 'hatwo'], [HOUR + 2000, 12 * HOUR, 'haone']),
  ],
};

void t.test('each burst of changes gets a close-up of the affected lanes, newest first', (t) => {
  t.same(
    timelineDetails(TIMELINE).map(({ fromMs, toMs, lanes }) => [
      fromMs,
      toMs,
      lanes.map(({ name }) => name),
    ]),
    [
      [5 * HOUR - 1000, 5 * HOUR + 1000, ['hatwo']],
      [HOUR - 1000, HOUR + 3000, ['hatwo', 'web<']],
    ],
  );
  t.same(
    timelineDetails({ ...TIMELINE, fromMs: HOUR - 500, toMs: HOUR + 2500 }),
    [],
    'no close-ups if the timeline is already short',
  );
  t.end();
});

void t.test('the page has a legend and close-ups, and escapes names', (t) => {
  const page = timelinePage(TIMELINE, 'shop');
  t.match(page, 'running on hatwo');
  t.equal(page.split('<h2>Close-up').length - 1, 2);
  t.notMatch(page, 'web<');
  t.end();
});

void t.test(
  'a node is shown as off until it rejoins, and a device shows its failed fencing operations',
  (t) => {
    const event = (atMs: number, kind: string, text: string) => ({
      atMs,
      event: kind,
      text,
      fields: logFieldsInText(kind, text) ?? {},
      node: 'haone',
      nodes: ['haone'],
      severity: 'notice',
    });
    const events = [
      event(100, 'fence-by-hand', 'root confirmed by hand that hatwo is off'),
      event(200, 'membership', 'membership changed; members: haone'),
      event(300, 'membership', 'membership changed; members: haone, hatwo'),
    ];
    const subjects = {
      ...{ nodes: [{ name: 'hatwo', id: '2', isOnline: true }], resources: [], links: [] },
      ...{
        devices: ['pdu', 'pdu2'],
        fences: [{ ...FAILED, lastDevice: 'pdu', startedAtMs: 10, endedAtMs: 90 }],
      },
    };
    const { lanes } = makeTimeline({ decisions: [], events }, subjects, { fromMs: 0, toMs: 400 });
    t.same(
      lanes.map(({ spans, marks }) => [spans.map(({ state }) => state).join(), marks.length]),
      [
        ['up,off,up', 0],
        ['fencing', 1],
      ],
    );
    t.end();
  },
);

void t.test(
  'a burst of decisions takes one marker, which has the color of fencing only if it fences',
  (t) => {
    const decision = (atMs: number, action: string) => ({
      name: String(atMs),
      atMs,
      why: '',
      summary: [action],
    });
    const decisions = [
      decision(1, 'start web'),
      decision(2, 'stop web'),
      decision(HOUR, 'fence hatwo (off)'),
    ];
    const page = timelinePage({ ...TIMELINE, decisions }, 'shop', { closeUps: [] });
    t.same(
      [...page.matchAll(/data-decisions="([^"]*)".*?class="(\w+)"/gs)].map((found) =>
        found.slice(1),
      ),
      [
        ['1 2', 'decision'],
        [String(HOUR), 'fencing'],
      ],
    );
    t.end();
  },
);

void t.test('standby and promotion are drawn, and a resource that never ran is not', (t) => {
  const line = { node: 'haone', nodes: ['haone'], severity: 'notice', text: '' };
  const operation = { resource: 'db', task: 'promote', intervalMs: 0, rc: 0 };
  const events = [
    { ...line, atMs: 100, event: 'op-done', fields: { node: 'haone', operation } },
    { ...line, atMs: 200, event: 'standby', fields: { node: 'haone', isStandby: true } },
  ];
  const resources = [
    { id: 'db', active: ['haone'], promoted: ['haone'] },
    { id: 'idle', active: [] },
  ];
  const subjects = {
    nodes: [{ name: 'haone', id: '1', isOnline: true }],
    resources,
    links: [],
    devices: [],
    fences: [],
  };
  const { lanes } = makeTimeline({ decisions: [], events }, subjects, { fromMs: 0, toMs: 400 });
  t.same(
    lanes.map(({ spans }) => spans.map(({ state, role }) => role ?? state).join()),
    ['up,standby', 'unpromoted,promoted'],
  );
  t.end();
});

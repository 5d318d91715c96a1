/** Tests reconstructing failovers from the log of one node. */
import type { LogFields } from '@holdfast/base';
import { failoversInLog, failoverSteps } from '@holdfast/crm-status';
import { logFieldsInText } from '@holdfast/migration/log-fields';
import t from 'tap';

type Line = readonly [atMs: number, event: string, text: string, fields?: LogFields];

function failoversIn(...lines: readonly Line[]) {
  const events = lines.map(([atMs, event, text, fields]) => ({
    fields: fields ?? logFieldsInText(event, text) ?? {},
    atMs,
    event,
    text,
    node: 'haone',
    severity: 'info',
  }));
  const kinds = {
    isKnown: (id: string) => id !== 'hidden',
    isInstance: (id: string) => id === 'db' || id === 'ping',
  };
  return failoversInLog({ node: 'haone', events }, kinds);
}

const NOTICED: Line = [
  2000,
  'gather',
  'looking for members: the token was lost; the last token came 1001 ms ago',
];
const LOST: Line = [3200, 'node-lost', 'hatwo is lost; it ran web, db (promoted), ping, hidden'];
const FENCED: Line = [3300, 'fence-confirmed', 'hatwo is fenced: hatwo is off, proven in 90 ms'];
const BACK: Line = [9000, 'membership', 'membership changed; members: haone, hatwo'];

void t.test('each step is timed, and only resources that had to move are listed', (t) => {
  const [failover, ...others] = failoversIn(
    [10, 'op-done', 'web start on hatwo: exit code 0'],
    NOTICED,
    LOST,
    [3250, 'fence-failed', 'fencing hatwo failed: pdu: no answer'],
    [3260, 'fence-confirmed', 'hathree is fenced: hathree is off, proven in 90 ms'],
    FENCED,
    [3350, 'op-failed', 'web start on haone: exit code 1'],
    [3400, 'op-done', 'db:0 promote on haone: exit code 0'],
    [3500, 'op-done', 'web start on hathree: exit code 0'],
    BACK,
    [9100, 'op-done', 'ping start on hatwo: exit code 0'],
    [9200, 'op-done', 'web start on hatwo: exit code 0'],
  );
  t.same(others, []);
  t.match(failover, {
    lastSeenMs: 999,
    noticedMs: 2000,
    agreedMs: 3200,
    fencedMs: 3300,
    failedFences: 1,
    returnedMs: null,
  });
  t.same(failover?.resources, [
    { resource: 'web', task: 'start', node: 'hathree', atMs: 3500 },
    { resource: 'db', task: 'promote', node: 'haone', atMs: 3400 },
  ]);
  t.end();
});

void t.test('failovers without a normal recovery are recognized', (t) => {
  const laterStart: Line = [9500, 'op-done', 'web start on haone: exit code 0'];
  t.match(
    failoversIn(NOTICED, LOST, BACK, laterStart),
    [{ returnedMs: 9000, resources: [{ atMs: null }] }],
    'the node returned',
  );
  t.match(
    failoversIn(NOTICED, LOST, [8000, 'start', 'holdfastd'], laterStart),
    [{ isAbandoned: true }],
    'the local node lost the fencing race',
  );
  t.match(
    failoversIn(NOTICED, [2500, 'start', 'holdfastd'], LOST),
    [{ noticedMs: null }],
    'a loss detected by an earlier daemon is ignored',
  );
  const byHand: Line = [7000, 'fence-by-hand', 'root confirmed by hand that hatwo is off'];
  t.match(failoversIn(LOST, byHand), [{ fencedMs: 7000, isConfirmedByHand: true }]);
  t.end();
});

void t.test('the delay is a step of its own, and each failover has its own evidence', (t) => {
  const node = { node: 'hatwo' };
  const [first, second] = failoversIn(
    [1400, 'power-lost', 'pdu reports that hatwo is off', node],
    NOTICED,
    LOST,
    FENCED,
    BACK,
    [20_000, NOTICED[1], NOTICED[2]],
    [21_200, LOST[1], LOST[2]],
    [21_210, 'power-unknown', 'there is no evidence', node],
    [21_210, 'neighbor-unknown', 'its kernel responds', node],
    [31_210, 'fence-delay-ended', 'the delay has expired', { ...node, tookMs: 10_000 }],
    [31_300, FENCED[1], FENCED[2]],
  );
  t.same(first?.powerEvidence, { isPresent: true, text: 'pdu reports that hatwo is off' });
  t.same(
    [first?.neighborEvidence, second?.neighborEvidence],
    [undefined, { isPresent: false, text: 'its kernel responds' }],
  );
  t.same(second?.powerEvidence, { isPresent: false, text: 'there is no evidence' });
  t.same(second && failoverSteps(second).map(({ name, ms }) => `${name} ${ms}`), [
    'noticed 1001',
    'agreed 1200',
    'delayed 10000',
    'fenced 100',
  ]);
  t.end();
});

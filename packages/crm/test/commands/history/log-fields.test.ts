/** Log records are read by their fields, and those of released versions by their text. */
import type { LogFields } from '@holdfast/base';
import t from 'tap';
import { failoversInLog } from '@holdfast/crm-status';
import { mergeNodeHistories } from '#src/commands/history/merge.js';
import type { NodeHistory } from '#src/commands/history/node-history.js';
import { type DaemonLogLine, logFieldsOf, parseDaemonLogLine } from '#src/host/daemon-log.js';

type Row = readonly [event: string, releasedText: string, fields: LogFields];

const TWO = { node: 'hatwo' };
const OFF = { ...TWO, isOff: true };
const START = { resource: 'web', task: 'start', intervalMs: 0, rc: 0 };

const FAILOVER: readonly Row[] = [
  [
    'gather',
    'looking for members: the token was lost; the last token came 900 ms ago',
    { silentMs: 900 },
  ],
  ['membership', 'membership changed; members: haone, hathree', { members: ['haone', 'hathree'] }],
  [
    'node-lost',
    'hatwo is lost; it ran web, db (promoted)',
    {
      ...TWO,
      active: [
        { resource: 'web', isPromoted: false },
        { resource: 'db', isPromoted: true },
      ],
    },
  ],
  [
    'fence-started',
    'haone fences hatwo (reboot): peer is no longer part of the cluster',
    { ...TWO, headline: 'haone fences hatwo (reboot)' },
  ],
  [
    'fence-taken-over',
    'hathree fences hatwo now: haone could not: no answer',
    { ...TWO, headline: 'hathree fences hatwo now' },
  ],
  [
    'fence-failed',
    'fencing hatwo failed: pdu: no answer',
    { ...TWO, headline: 'fencing hatwo failed' },
  ],
  ['fence-confirmed', 'hatwo is fenced: hatwo is off, proven in 90 ms', OFF],
  ['op-done', 'web start on haone: exit code 0', { node: 'haone', operation: START }],
];

const OTHERS: readonly Row[] = [
  ['membership', 'members now: haone', { members: ['haone'] }],
  ['node-lost', 'hatwo is lost; it ran no resources', { ...TWO, active: [] }],
  ['goodbye', 'hatwo leaves: everything on it has stopped', TWO],
  ['fence-delay', 'pdu waits 5000 ms before it fences hatwo', TWO],
  ['fence-level', 'bmc: no answer; hatwo is fenced by pdu next', { ...TWO, headline: 'bmc' }],
  ['fence-retry', 'hatwo is not proven off after 1 try', TWO],
  ['fence-withdrawn', 'fencing of hatwo was withdrawn: it is back', TWO],
  ['fence-withdrawn', 'hatwo is not fenced any more: it is back', TWO],
  ['fence-stale', 'a fence of hatwo ended (off), but hatwo has begun another life since', TWO],
  ['fence-confirmed', 'hatwo is switched on', { ...TWO, isOff: false }],
  ['fence-by-hand', 'root confirmed by hand that hatwo is off', OFF],
  ['fence-by-hand', 'root vouches that hatwo is off', OFF],
  [
    'op-failed',
    'db:0 monitor every 2000 ms on hatwo: exit code 7 (gone)',
    { ...TWO, operation: { resource: 'db:0', task: 'monitor', intervalMs: 2000, rc: 7 } },
  ],
  ['link-down', 'link 1 to node 2 is down: it does not answer', { link: 1, peerId: 2 }],
  ['transition', 'transition 4 is aborted', { transition: 4, outcome: 'aborted' }],
  ['transition', 'transition 4: 3 actions', {}],
  [
    'address-awaited',
    'no interface of this host has the address fd00::1 or 10.0.0.1: holdfastd waits for it',
    { addresses: ['fd00::1', '10.0.0.1'] },
  ],
];

/** Reads the rows back from a log in which they are one second apart. */
function logOf(
  node: string,
  rows: readonly Row[],
  version: 'released' | 'current',
  fromMs = 1000,
): NodeHistory {
  const events = rows.flatMap(([event, msg, fields], index): DaemonLogLine | [] => {
    const content = version === 'released' ? { msg } : { msg: 'any wording', fields };
    const record = { time: fromMs + index * 1000, node, severity: 'notice', event, ...content };
    return parseDaemonLogLine(JSON.stringify(record)) ?? [];
  });
  return { node, events, decisions: [], missing: [] };
}

void t.test('the messages of 0.1.0 and 0.2.0 yield the same fields', (t) => {
  const rows = [...FAILOVER, ...OTHERS];
  t.strictSame(
    logOf('haone', rows, 'released').events.map(logFieldsOf),
    rows.map(([, , fields]) => fields),
  );
  t.end();
});

void t.test('a failover is found whatever the wording of its messages', (t) => {
  const kinds = { isKnown: () => true, isInstance: () => false };
  t.match(failoversInLog(logOf('haone', FAILOVER, 'current'), kinds), [
    {
      ...{ node: 'hatwo', lastSeenMs: 100, agreedMs: 3000, fencedMs: 7000, failedFences: 1 },
      resources: [
        { resource: 'web', task: 'start', node: 'haone', atMs: 8000 },
        { resource: 'db', task: 'promote', node: null },
      ],
    },
  ]);
  t.end();
});

void t.test('an event logged by an old and a new member is listed once', (t) => {
  const { events } = mergeNodeHistories([
    logOf('haone', FAILOVER, 'current'),
    logOf('hathree', FAILOVER, 'released', 41_000),
  ]);
  t.same(
    events.map(({ event, nodes }) => [event, nodes]),
    FAILOVER.slice(1).map(([event]) => [event, ['haone', 'hathree']]),
  );
  t.end();
});

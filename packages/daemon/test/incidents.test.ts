/** Tests the messages about incidents, and their delivery. */
import { nodeName } from '@holdfast/base';
import { matchScreen } from '@holdfast/base/test/screens.js';
import { alarmingFindings, FINDING_CODES, type FindingCode, newFinding } from '@holdfast/findings';
import t from 'tap';
import { stepIncidents } from '#src/incidents/grouping.js';
import type { Incident } from '#src/incidents/incident.js';
import { changedFindingsReport, PeerFindings } from '#src/incidents/peer-findings.js';
import {
  ALERTS,
  BLOCKED,
  cycles,
  DOWN,
  LINK,
  OFFLINE,
  overviewOf,
  Pair,
  type Stage,
  START_MS,
  WEAK,
} from './support/incident-pair.ts';

void t.test('the loss of the DC causes two messages', async (t) => {
  const pair = new Pair();
  await pair.pass([120], [2, DOWN]);
  pair.members.shift();
  t.equal(
    await pair.pass([2, DOWN, ...OFFLINE], [300, ...OFFLINE], [30, LINK], [20]),
    'began ended',
  );
  const [began, ended] = pair.received;
  t.has(began, {
    path: '/new',
    CRM_alert_desc: '[shop] WARNING: haone is offline (services are up)',
  });
  t.match(
    began?.['CRM_alert_details'],
    'Cause: it crashed\nOutage: web 4 s\nWhat to do:\n- haone is offline; fix: crm cluster start (on haone)\nServices: web serving on hatwo',
  );
  t.match(ended, {
    CRM_alert_rc: '0',
    CRM_alert_desc: '[shop] OK: web is back on hatwo after 4 s',
    CRM_alert_incident: began?.['CRM_alert_incident'],
    CRM_alert_details: /What to do: nothing/,
  });
  pair.members[0]?.alerts.tell(
    { kind: 'node', node: nodeName('haone'), nodeId: '1', state: 'lost' },
    ALERTS,
  );
  t.same(
    pair.received.map(({ path }) => path),
    ['/new', '/new', '/old'],
  );
});

void t.test('an outage leads every message, and a person is called once', async (t) => {
  const pair = new Pair();
  t.equal(
    await pair.pass([2], [100, LINK], [20, LINK, DOWN], [20, DOWN], [60, DOWN, BLOCKED]),
    'began began ended updated',
  );
  const messages = pair.received.slice(1);
  const recovering = '[shop] DOWN: web (recovering automatically)';
  t.same(
    messages.map((each) => each['CRM_alert_desc']),
    [recovering, recovering, '[shop] DOWN: web (you must act)'],
  );
  for (const { CRM_alert_details: details } of messages) {
    t.match(details, /^web is DOWN: it has crashed.\n {2}Next: /);
    t.notMatch(details, /cleanup|ended/);
  }
});

void t.test('a subject is one short line in any script', async (t) => {
  const pair = Object.assign(new Pair(), { site: '𠮷'.repeat(40) });
  await pair.pass([2], [50, { ...LINK, text: `a\n${'कि'.repeat(90)}` }]);
  const subject = pair.received[0]?.['CRM_alert_desc'] ?? '';
  t.match(subject, /^\[𠮷+…\] WARNING: a (कि)+… \(services are up\)$/u);
  t.ok(subject.length <= 78);
});

void t.test('each course of events has its messages', async (t) => {
  const crash = newFinding('past-failure', 'web failed', { sinceMs: START_MS });
  // prettier-ignore
  const rows: readonly [string, string, ...Stage[]][] = [
    ['a short move', '', [2], [6, DOWN], [90]],
    ['a quick restart', 'ended', [2], [90, crash]],
    ['an outage that ends just as it is due', 'ended', [2], [16, DOWN], [90]],
    ['a lasting outage', 'began ended', [2], [18, DOWN], [90]],
    ['many short moves', '', [2], ...cycles(9, [6, DOWN], [90])],
    ['two outages', 'began ended began ended', [2], ...cycles(2, [30, DOWN], [90])],
    ['rare outages', 'began ended began ended began ended', [2], ...cycles(3, [30, DOWN], [3700])],
    ['a flapping link', 'began ended', [2], [50, LINK], [10], [10, LINK], [10], [10, LINK], [20]],
    ['a slow failover', 'began updated', [2], [30, DOWN, ...OFFLINE], [200, ...OFFLINE]],
    ['a second failure', 'began began ended', [2], [100, ...OFFLINE], [20, DOWN, ...OFFLINE], [20, ...OFFLINE]],
    ['a lost node after a warning', 'began updated', [2], [50, LINK], [200, LINK, ...OFFLINE]],
    ['an incomplete repair', 'began updated', [2], [100, ...OFFLINE], [200, LINK]],
    ['an old weakness', 'began ended', [2, WEAK], [100, ...OFFLINE], [100, WEAK]],
    ['a new weakness', 'began began ended', [2], [100, WEAK], [100, ...OFFLINE], [100, WEAK]],
    ['an accepted finding', '', [2], [90, { ...WEAK, isAccepted: true }]],
  ];
  for (const [name, expected, ...stages] of rows)
    t.equal(await new Pair().pass(...stages), expected, name);
  t.equal(
    await Object.assign(new Pair(), { isPlanned: true }).pass([2], [90, ...OFFLINE]),
    '',
    'a rehearsal',
  );
});

void t.test('the message about a planned standby says since when, and how to end it', async (t) => {
  const details = { subject: 'haone', fix: 'crm node online haone' };
  const pair = new Pair();
  await pair.pass(
    [2],
    [
      60,
      newFinding('standby', 'haone is on standby', { ...details, isCause: true }),
      newFinding('member-standby', 'haone is in standby', details),
    ],
  );
  const mails = pair.received.map(
    (each) => `${each['CRM_alert_desc']}\n\n${each['CRM_alert_details']}\n`,
  );
  matchScreen(t, 'standby-mail', mails.join(''));
});

void t.test('a stopped patch causes one message', async (t) => {
  const fix = 'crm cluster patch';
  const stopped = newFinding('change-unfinished', 'the patch is unfinished', { fix });
  const standby = newFinding('standby', 'haone is on standby', { fix, isCause: true });
  t.equal(
    await new Pair().pass([2], [100, stopped], [200, stopped, standby]),
    'began',
    'if the forecast is late',
  );

  const pair = new Pair();
  await pair.pass([2], [10, DOWN]);
  pair.isPlanned = true;
  await pair.pass([100]);
  pair.isPlanned = false;
  t.equal(await pair.pass([30, stopped]), '', 'which waits for the forecast as usual');
  t.equal(await pair.pass([200, stopped, standby]), 'began');
  t.match(pair.received[0]?.['CRM_alert_desc'], 'haone is on standby');
});

void t.test('a failure just before planned work is reported afterwards', async (t) => {
  const pair = new Pair();
  await pair.pass([2], [4, newFinding('past-failure', 'web failed', { sinceMs: START_MS })]);
  pair.isPlanned = true;
  await pair.pass([100]);
  pair.isPlanned = false;
  t.equal(await pair.pass([60]), 'ended');
});

void t.test('a message is delivered once despite a lost uplink and a new DC', async (t) => {
  for (const [before, ...uplinks] of [['began', 'haone'], ['began', 'hatwo'], ['']]) {
    const pair = Object.assign(new Pair(), { uplinks });
    t.equal(await pair.pass([2], [60, LINK]), before);
    pair.members.shift()?.alerts.withdrawIncidents();
    pair.uplinks = ['hatwo'];
    t.equal(await pair.pass([60, LINK], [20]), 'began ended');
  }
});

void t.test('the peer sends a message if the DC cannot start the program', async (t) => {
  const failure = { kind: 'failed', what: 'could not be started' };
  t.equal(
    await Object.assign(new Pair(), { failure, uplinks: ['hatwo'] }).pass([2], [60, LINK]),
    'began',
  );
});

void t.test("a peer's local findings last until it withdraws them or is removed", (t) => {
  const full = newFinding('low-disk-space', '9 MiB free');
  const report = changedFindingsReport([full, LINK], undefined) ?? { entries: [] };
  t.equal(changedFindingsReport([{ ...full, text: '8 MiB free' }], report), undefined);
  t.same(changedFindingsReport([{ ...full, isAccepted: true }], report), { entries: [] });
  const peers = new PeerFindings();
  const expected = [{ ...full, node: 'hatwo', text: 'hatwo: 9 MiB free' }];
  t.same(peers.read(['hatwo'], new Map([['hatwo', report]])), expected);
  t.same(peers.read(['hatwo'], new Map()), expected);
  t.same(peers.read([], new Map()), []);
  t.same(peers.read(['hatwo'], new Map([['hatwo', { entries: [] }]])), []);
  t.end();
});

void t.test('exactly the alarming codes begin an incident if they last', (t) => {
  const all = Object.keys(FINDING_CODES).map((code) => newFinding(code as FindingCode, code));
  const reported = all.filter((finding) => {
    const incidents: Incident[] = [];
    const observation = {
      findings: [finding],
      overview: overviewOf([]),
      records: [],
      isReporter: true,
      isPlanned: false,
    };
    return [0, 40_000].some(
      (ms) => stepIncidents(incidents, { ...observation, nowMs: START_MS + ms }).length > 0,
    );
  });
  t.same(
    reported.map(({ code }) => code).sort(),
    alarmingFindings(all)
      .map(({ code }) => code)
      .sort(),
  );
  t.end();
});

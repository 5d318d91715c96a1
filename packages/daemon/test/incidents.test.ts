/** Runs the incident reporters and alert queues of two members in virtual time. */
import { setImmediate } from 'node:timers/promises';
import type { AlertCallEnd } from '@holdfast/alerts';
import { nodeName } from '@holdfast/base';
import { parseXml, readConfiguration } from '@holdfast/cib';
import { alarmingFindings, FINDING_CODES, type FindingCode, newFinding } from '@holdfast/findings';
import type { Finding, ServiceIncident } from '@holdfast/ipc';
import t from 'tap';
import { type Incident, type Observation, stepIncidents } from '#src/incidents/grouping.js';
import { changedFindingsReport, PeerFindings } from '#src/incidents/peer-findings.js';
import { type IncidentRecord, IncidentReporter } from '#src/incidents/reporter.js';
import { AlertCaller } from '#src/node/alert-caller.js';

const parsed =
  parseXml(`<cib><configuration><alerts><alert id="old" path="/old"/><alert id="new" path="/new">
  <meta_attributes id="m"><nvpair id="i" name="incidents" value="true"/></meta_attributes></alert></alerts></configuration></cib>`);
if (!parsed.ok) throw new Error(parsed.fault.what);
const ALERTS = readConfiguration(parsed.value).configuration.alerts;

const START_MS = Date.UTC(2027, 0, 1);
const DOWN = newFinding('resource-down', 'web is stopped');
const NO_PEER = { subject: 'haone', fix: 'crm cluster start (on haone)' };
const OFFLINE = [
  newFinding('member-offline', 'haone is offline', NO_PEER),
  newFinding('node-offline', 'haone is offline', { ...NO_PEER, isCause: true }),
];
const WEAK = newFinding('power-loss', 'only a BMC', { isCause: true });
const LINK = newFinding('link-down', 'link 1 is down');

type Stage = readonly [seconds: number, ...findings: Finding[]];
type Member = {
  readonly name: string;
  readonly alerts: AlertCaller;
  readonly reporter: IncidentReporter;
};

const BLOCKED = newFinding('resource-blocked', 'web is blocked', {
  subject: 'web',
  fix: 'crm resource cleanup web',
});

function overviewOf(findings: readonly Finding[]): Observation['overview'] {
  const [isDown, needsPerson] = [findings.includes(DOWN), findings.includes(BLOCKED)];
  const next = needsPerson ? null : { text: 'web restarts', atMs: null };
  const incident: ServiceIncident = {
    services: ['web'],
    sinceMs: null,
    problem: 'it has crashed',
    tried: [],
    next,
    needsPerson,
    advice: [],
  };
  const state = isDown ? 'down' : 'serving';
  return {
    services: [
      { name: 'web', state, nodes: ['hatwo'], address: null, copy: null, resources: ['web'] },
    ],
    incidents: isDown ? [incident] : [],
  };
}

class Pair {
  readonly received: Readonly<Record<string, string>>[] = [];
  /** The first member is the DC. */
  readonly members = [this.#member('haone'), this.#member('hatwo')];
  uplinks = ['haone', 'hatwo'];
  failure: AlertCallEnd = { kind: 'exited', code: 75, words: '' };
  isPlanned = false;
  site = 'shop';
  readonly #reports = new Map<string, IncidentRecord>();
  #nowMs = START_MS;

  /** Returns the phases of all messages so far. */
  async pass(...stages: readonly Stage[]): Promise<string> {
    for (const [seconds, ...findings] of stages)
      for (const until = this.#nowMs + seconds * 1000; this.#nowMs < until; this.#nowMs += 2000)
        for (const [index, { name, reporter }] of this.members.entries()) {
          this.#reports.forEach(reporter.adopt.bind(reporter));
          const observation = {
            findings,
            overview: overviewOf(findings),
            nowMs: this.#nowMs,
            isReporter: index === 0,
            isPlanned: this.isPlanned,
          };
          await reporter.observe(observation, () => ({
            site: this.site,
            node: nodeName(name),
          }));
          await setImmediate();
        }
    return this.received.map((each) => each['CRM_alert_phase']).join(' ');
  }

  #member(name: string): Member {
    const alerts = new AlertCaller(
      {
        callAlert: ({ environment, path }, onEnd) => {
          const isSent = this.uplinks.includes(name);
          if (isSent) this.received.push({ ...environment, path });
          onEnd(isSent ? { kind: 'exited', code: 0, words: '' } : this.failure);
        },
      },
      { write: () => undefined },
      () => undefined,
    );
    alerts.configure(ALERTS);
    const reporter = new IncidentReporter({
      alerts,
      relay: (incident) =>
        this.members[1]?.alerts.relayIncident(incident) ?? Promise.resolve(false),
      share: (record) => Promise.resolve(void this.#reports.set(name, record)),
      isQuorate: () => true,
      nowMs: () => this.#nowMs,
    });
    return { name, alerts, reporter };
  }
}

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
    'Outage: about 4 s\nWhat to do:\n- haone is offline; fix: crm cluster start (on haone)\nServices: web serving on hatwo',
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
    ['a quick restart', 'began ended', [2], [90, crash]],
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

/** The step that an incident announces is the one that two complete nodes then take. */
import { nodeName } from '@holdfast/base';
import { serviceStates } from '@holdfast/crm-status';
import { newFinding } from '@holdfast/findings';
import { cibFileFindings } from '@holdfast/findings/producers';
import type { ServiceIncident } from '@holdfast/ipc';
import { locationXml, primitiveXml } from '@holdfast/node/test/support/failing-resources.js';
import { serviceIncidents } from '@holdfast/readiness';
import t, { type Test } from 'tap';
import { servedPair } from './support/served-pair.ts';

type Pair = ReturnType<typeof servedPair>;

const meta = { 'service-check': 'http://192.0.2.10/health?key=hidden' };
const members = primitiveXml('app') + primitiveXml('web');

function incidentOf({ status: found, records, wallMs }: Pair): ServiceIncident | undefined {
  const findings = [...cibFileFindings(found), newFinding('check-failed', '', { subject: 'web' })];
  const facts = {
    found,
    cluster: { lost: [], quorumSinceMs: 0, node: 'b' },
    silent: [],
    fencing: [],
    records: [...records.values()].flat(),
    resumesInMs: undefined,
    nowMs: wallMs,
  };
  return serviceIncidents(facts, serviceStates(found, findings))[0];
}

function failing(pair: Pair): Pair {
  pair.respond = () => 'HTTP status 503';
  pair.pass(60_000);
  return pair;
}

function expectStep(t: Test, pair: Pair, step: string): void {
  const { text, atMs } = incidentOf(pair)?.next ?? {};
  const { starts } = pair;
  t.equal(text, `the cluster will ${step} unless the check passes`);
  pair.pass((atMs ?? 0) - pair.wallMs - 5000);
  t.equal(pair.starts, starts, 'not before the announced time');
  pair.pass(20_000);
  t.equal(pair.starts, starts + step.slice(-1));
  pair.pass(70_000);
}

const constraints = `${locationXml('site', 'a', 5000)}<rsc_colocation id="c" rsc="site" with-rsc="wiki" score="INFINITY"/>`;

void t.test('a timer is not a neighbor, so the service moves at once', (t) => {
  const others = '<primitive id="wiki" class="systemd" type="wiki.timer"/>';
  const pair = failing(servedPair({ meta, members, constraints, others }));
  t.same(pair.laterStarts.toSorted(), ['app b', 'ip b', 'web b', 'wiki b']);
  t.same(incidentOf(pair)?.tried, ['moved from a to b']);
  t.end();
});

void t.test('a service with a neighbor', (t) => {
  const pair = servedPair({ meta, members, constraints, others: primitiveXml('wiki') });
  const sinceMs = pair.wallMs + 5000;
  t.match(incidentOf(failing(pair)), {
    sinceMs,
    problem: 'the check of http://192.0.2.10/****** failed on a: HTTP status 503',
    tried: ['restarted app and web on a once'],
    needsPerson: false,
    advice: [{ command: 'crm resource move site b --until-done' }],
  });
  expectStep(t, pair, 'move site and wiki to b');
  t.match(incidentOf(pair), { sinceMs, needsPerson: true, advice: [{ label: 'Logs' }] });
  expectStep(t, pair, 'restart app and web on b');
  t.end();
});

void t.test('a service that fails on both nodes, and then has only one', (t) => {
  const pair = failing(servedPair({ meta, members }));
  t.same(incidentOf(pair)?.tried, ['moved from a to b']);
  expectStep(t, pair, 'move site to a');
  const update = {
    kind: 'set',
    name: { exact: 'standby' },
    node: nodeName('b'),
    value: 'on',
  } as const;
  pair.request({ kind: 'update-attributes', update });
  expectStep(t, pair, 'restart app and web on a');
  t.end();
});

void t.test('a chosen migration-threshold', (t) => {
  const pair = failing(servedPair({ meta: { ...meta, 'migration-threshold': '3' } }));
  expectStep(t, pair, 'restart web on a');
  expectStep(t, pair, 'move site to b');
  t.end();
});

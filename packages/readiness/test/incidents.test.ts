import type { Cib } from '@holdfast/cib';
import { incidentText, serviceStates } from '@holdfast/crm-status';
import { cibFileFindings, serviceCheckFindings } from '@holdfast/findings/producers';
import { serviceIncidents } from '@holdfast/readiness';
import { nodeName } from '@holdfast/base';
import type { WhatIfInjection } from '@holdfast/scheduler';
import { readClusterStatus } from '@holdfast/status';
import t from 'tap';
import type { IncidentFacts } from '#src/incidents/cause.js';
import { after, settledCluster } from './support/settled.ts';

const SITE = [
  'primitive fence stonith:fence-pdu',
  'primitive db ocf:holdfast:dummy op monitor interval=10s role=Promoted',
  'clone db-clone db meta promotable=true',
  'node 1: a attributes master-db=10',
  'node 2: b attributes master-db=5',
  'primitive shop systemd:nginx op monitor interval=10s',
  'rsc_defaults migration-threshold=2',
  'primitive job systemd:job.timer',
  'colocation c1 inf: shop db-clone:Promoted',
  'colocation c2 inf: job shop',
  'order o Mandatory: db-clone:promote shop:start',
];
const { cib: started, now } = settledCluster(['a', 'b'], SITE);
const healthy = after(started, []);

function told(cib: Cib, changes: Partial<IncidentFacts> = {}): readonly string[] {
  const found = readClusterStatus(cib, now);
  const facts = {
    found,
    cluster: { lost: [], quorumSinceMs: 0, node: 'b' },
    silent: [],
    fencing: [],
    records: [],
    resumesInMs: undefined,
    nowMs: now,
    ...changes,
  };
  return serviceIncidents(
    facts,
    serviceStates(found, [
      ...cibFileFindings(found),
      ...serviceCheckFindings(found, { records: facts.records, rehearsed: [] }),
    ]),
  )
    .map((each) => incidentText(each, now))
    .flatMap(({ headline, lines }) => [
      headline,
      ...lines.map(({ label, text }) => `${label}: ${text}`),
    ]);
}

function withFirstNode(
  change: (node: Cib['status']['nodes'][number]) => Cib['status']['nodes'][number],
): Cib {
  const nodes = healthy.status.nodes.map((each) => (each.name === 'a' ? change(each) : each));
  return { ...healthy, status: { ...healthy.status, nodes } };
}

void t.test('a lost node', (t) => {
  const lost = withFirstNode((node) => ({ ...node, inCluster: false }));
  t.same(told(healthy), []);
  t.same(told(lost), [
    'db, shop and job are DOWN: a is not responding.',
    'Next: the cluster will fence (power off) a, then start db, shop and job on b; you need not act',
    'Details: crm explain fence a',
  ]);
  const attempts = { failures: 2, reason: 'no response', nextAtMs: now + 8000 };
  t.same(told(lost, { fencing: [{ node: 'a', attempts }] }).slice(1, 3), [
    'Done: fencing failed 2 times: no response',
    'Next: the cluster will try to fence a again in 8 s; YOU MUST ACT',
  ]);
  const alone = { ...lost, quorate: false };
  t.match(told(alone), ['b has no quorum', 'YOU MUST ACT']);
  t.match(told(alone, { resumesInMs: 60_000 })[1], 'resume on b alone in 1 min; you need not act');
  t.end();
});

void t.test('a crash', (t) => {
  const crashed = withFirstNode((node) => ({
    ...node,
    history: node.history.map((each) => ({
      ...each,
      ops: each.ops.map((op) => (op.operationKey === 'shop_monitor_10000' ? { ...op, rc: 7 } : op)),
    })),
  }));
  t.match(told(crashed), [
    'nginx.service failed on a: not running',
    'will start shop on a; you need not act',
    'Logs: crm resource log shop --node a',
  ]);
  t.end();
});

void t.test('a start that has failed everywhere', (t) => {
  const failures = ['a', 'a', 'b', 'b'].map(nodeName).map((node): WhatIfInjection => ({
    kind: 'op',
    op: { text: '', resource: 'shop', task: 'start', intervalMs: 0, node, rc: 1 },
  }));
  const failed = after(healthy, failures);
  t.same(told(failed).slice(1), [
    'Done: tried to start nginx.service on a and b',
    'Next: the cluster can do nothing more; YOU MUST ACT',
    'Logs: crm resource log shop --node b',
    'Once fixed: crm resource cleanup shop',
  ]);
  const resourceRetries = [{ resource: 'shop', node: 'a', inMs: 30_000 }];
  t.match(
    told(failed, { cluster: { lost: [], quorumSinceMs: 0, node: 'b', resourceRetries } })[2],
    'try again to start shop and job in 30 s',
  );
  t.end();
});

void t.test('both nodes in standby', (t) => {
  const lines = ['node 1: a attributes standby=on', 'node 2: b attributes standby=on'];
  t.matchOnly(told(settledCluster(['a', 'b'], [...SITE, ...lines]).cib), [
    /^db, shop and job are DOWN: .*standby/,
    'YOU MUST ACT',
    'Fix: crm node online a',
  ]);
  t.end();
});

void t.test('a failed check takes the database along', (t) => {
  const lines = [
    ...SITE,
    'primitive shop systemd:nginx meta service-check=80 op monitor interval=10s',
  ];
  const found = readClusterStatus(after(settledCluster(['a', 'b'], lines).cib, []), now);
  const outage = {
    sinceMs: now - 45_000,
    recoveries: 1,
    next: 'move',
    atMs: now + 40_000,
    isExcused: false,
    isBackoff: false,
  } as const;
  const records = [
    {
      node: 'a',
      resource: 'shop',
      isPassing: false,
      failure: 'refused',
      clientFailure: null,
      recoveries: 1,
      backoffs: 0,
      expiredMs: 0,
      startLimitMs: null,
      notices: [],
      outage,
    },
  ];
  t.same(told(found.cib, { records }).slice(0, 4), [
    'shop has been DOWN for 45 s: the check of port 80 failed on a: refused.',
    'Done: restarted nginx.service on a once',
    'Next: the cluster will move shop, db and job to b unless the check passes in 40 s; you need not act',
    'Move now: crm resource move db-clone b --until-done',
  ]);
  const { cib: confined } = settledCluster(['a', 'b'], [...lines, 'location l shop -inf: b']);
  const resourceWarnings = [
    { node: 'a', resource: 'shop', code: 'unit-exited', message: '', sinceMs: now },
  ];
  const later = { records, nowMs: now + 20_000 };
  t.match(told(after(confined, []), later).join(), 'you need not act');
  t.match(
    told(after(confined, []), {
      ...later,
      cluster: { lost: [], quorumSinceMs: 0, node: 'b', resourceWarnings },
    }).join(),
    /start the failed nginx.service again.*will restart.*MUST ACT/,
    'a unit that keeps failing on the last node needs a person',
  );
  t.end();
});

void t.test('a fix names the node with the current data, and is offered only if it works', (t) => {
  const adviceWith = (...lines: readonly string[]): string | undefined => {
    const both = ['node 1: a attributes standby=on', 'node 2: b attributes standby=on'];
    const site = SITE.filter((line) => !line.startsWith('node'));
    const { cib } = settledCluster(['a', 'b'], [...site, ...both, ...lines]);
    return told(after(cib, [])).find((line) => /^(Fix|Options):/.test(line));
  };
  const fence = (node: string): string =>
    `location drbd-fence-by-handler-r0-db-clone db-clone rule $role=Promoted -inf: #uname ne ${node}`;
  t.equal(
    adviceWith(),
    'Fix: crm node online a; crm node online b',
    'either copy may be the current one',
  );
  t.equal(adviceWith(fence('a')), 'Fix: crm node online a');
  t.equal(adviceWith(fence('b')), 'Fix: crm node online b');
  t.equal(
    adviceWith('node 1: a attributes standby=on postgres-db-data=outdated'),
    'Fix: crm node online b',
  );
  t.equal(
    adviceWith(fence('b'), 'location cli-ban-shop-on-b shop role=Started -inf: b'),
    'Fix: crm node online b; crm resource clear shop',
  );
  t.equal(
    adviceWith(fence('b'), 'location never db-clone -inf: b'),
    'Options: crm explain db-clone',
    'the only current copy cannot simply return',
  );
  t.end();
});

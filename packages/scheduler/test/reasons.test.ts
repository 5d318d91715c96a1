import t from 'tap';
import { epochMs } from '@holdfast/base';
import {
  decide,
  meta,
  monitor,
  NOW_SECONDS,
  primitive,
  RUNS,
  type Shape,
  STOPPED,
} from './support/cluster.js';

const expiring: Shape = {
  resources: primitive(
    'web',
    meta('web', { 'migration-threshold': '1', 'failure-timeout': '60s' }),
  ),
  nodes: {
    haone: {
      is: 'online',
      transient: {
        'fail-count-web#monitor_10000': '1',
        'last-failure-web#monitor_10000': String(NOW_SECONDS - 20),
      },
      has: { web: STOPPED },
    },
  },
};

void t.test('a failure that will expire sets the recheck time', (t) => {
  const { graph, recheckAt } = decide(expiring);
  t.same(graph.actions, [], 'web is banned from its only node');
  t.equal(recheckAt, epochMs((NOW_SECONDS + 41) * 1000));
  t.end();
});

void t.test('the resource starts again when its failure expires', (t) => {
  const { graph, recheckAt } = decide(expiring, epochMs((NOW_SECONDS + 41) * 1000));
  t.same(
    graph.actions.map((action) => (action.kind === 'resource' ? action.task : action.kind)),
    ['start', 'forget'],
  );
  t.equal(recheckAt, undefined);
  t.end();
});

void t.test('every score lists its terms, and they add up', (t) => {
  const { ledger, notes } = decide({
    properties: { 'stonith-enabled': 'false' },
    resources: primitive('web', meta('web', { 'resource-stickiness': '100' })) + primitive('db'),
    constraints:
      '<rsc_location id="prefers-two" rsc="web" node="hatwo" score="50"/>' +
      '<rsc_colocation id="db-near-web" rsc="db" with-rsc="web" score="INFINITY"/>' +
      '<rsc_location id="db-prefers-two" rsc="db" node="hatwo" score="7"/>',
    nodes: {
      haone: { is: 'online', attributes: { standby: 'on' }, has: { web: RUNS } },
      hatwo: { is: 'online', has: { web: STOPPED } },
    },
  });
  const web = ledger?.explain('web');
  t.match(web?.standings, [
    {
      node: 'haone',
      score: -1_000_000,
      terms: [
        { amount: 100, cause: { text: 'resource-stickiness=100 for web' } },
        { amount: -1_000_000, cause: { text: 'haone is on standby' } },
      ],
      barriers: [{ text: 'haone is on standby', remedy: 'crm node online haone' }],
    },
    {
      node: 'hatwo',
      isAssigned: true,
      score: 57,
      terms: [
        { amount: 50, cause: { text: 'constraint prefers-two' } },
        { amount: 7, cause: { text: 'constraint db-prefers-two, via colocation db-near-web' } },
      ],
    },
  ]);
  t.match(notes, [{ text: 'move web (haone -> hatwo)' }, { text: 'start db (hatwo)' }]);
  t.end();
});

void t.test('a blocked action reports what blocks it', (t) => {
  const { ledger } = decide({
    quorate: false,
    properties: { 'stonith-enabled': 'false', 'no-quorum-policy': 'stop' },
    resources: primitive('web'),
    nodes: {
      haone: { is: 'online', has: { web: RUNS } },
      hatwo: { is: 'online', has: { web: STOPPED } },
    },
  });
  const start = ledger?.explain('web')?.actions.find(({ isDone }) => !isDone);
  t.same(start?.blockedBy, ['lack of quorum']);
  t.end();
});

void t.test('an action reports its cause and the constraint involved', (t) => {
  const { ledger } = decide({
    properties: { 'stonith-enabled': 'false' },
    resources: primitive('db', monitor('db')) + primitive('web'),
    constraints: '<rsc_order id="db-first" first="db" then="web"/>',
    nodes: { haone: { is: 'online', has: { db: [...RUNS, 'monitor/10000 1'], web: RUNS } } },
  });
  const why = (name: string, action: string): string | undefined =>
    ledger?.explain(name)?.actions.find((each) => each.action === action)?.why;
  t.equal(why('db', 'db_stop_0 haone'), 'db_monitor_10000 failed on haone');
  t.equal(why('web', 'web_stop_0 haone'), 'required by db_start_0 haone, via order db-first');
  t.end();
});

void t.test(
  "a promotion score is the sum of its terms, including the clone's location preference",
  (t) => {
    const { ledger } = decide({
      properties: { 'stonith-enabled': 'false' },
      resources: `<clone id="dbs">${meta('dbs', { promotable: 'true' })}${primitive('db')}</clone>`,
      constraints:
        '<rsc_location id="likes-one" rsc="dbs" node="haone" score="3"/>' +
        '<rsc_location id="promoted-one" rsc="dbs" node="haone" role="Promoted" score="10"/>',
      nodes: {
        haone: { is: 'online', transient: { 'master-db': '5' }, has: { db: RUNS } },
        hatwo: { is: 'online', transient: { 'master-db': '7' }, has: { db: RUNS } },
      },
    });
    const promoted = ledger?.explain('dbs')?.roles.find(({ isPromoted }) => isPromoted);
    t.match(promoted, { node: 'haone', score: 18 });
    t.same(
      promoted?.terms.map(({ amount, cause }) => `${amount} ${cause.text}`),
      ['3 constraint likes-one', '5 promotion score of db', '10 constraint promoted-one'],
    );
    t.end();
  },
);

void t.test('operations include their timeout, parameters and expected exit code', (t) => {
  const { graph } = decide({
    resources: primitive(
      'web',
      '<instance_attributes id="i"><nvpair id="i-p" name="port" value="80"/></instance_attributes><operations><op id="o" name="start" interval="0" timeout="90s"/></operations>',
    ),
    nodes: { haone: { is: 'online' } },
  });
  const [start, probe] = graph.actions;
  t.match(probe, { task: 'monitor', targetRc: 7, timeoutMs: 20_000 });
  t.match(start, { task: 'start', targetRc: 0, timeoutMs: 90_000, parameters: { port: '80' } });
  t.end();
});

void t.test('the batch limit comes from the configuration', (t) => {
  const { graph } = decide({
    properties: { 'batch-limit': '3' },
    nodes: { haone: { is: 'online' } },
  });
  t.equal(graph.batchLimit, 3);
  t.end();
});

void t.test('a rule that applies from a given date sets the recheck time', (t) => {
  const moved: Shape = {
    resources: primitive('web'),
    constraints:
      '<rsc_location id="l" rsc="web"><rule id="l-r" score="100" boolean-op="and"><expression id="l-e" attribute="#uname" operation="eq" value="hatwo"/><date_expression id="l-d" operation="gt" start="2023-11-14 22:14:00Z"/></rule></rsc_location>',
    nodes: {
      haone: { is: 'online', has: { web: RUNS } },
      hatwo: { is: 'online', has: { web: STOPPED } },
    },
  };
  const before = decide(moved);
  t.same(before.graph.actions, []);
  t.ok(before.recheckAt !== undefined && before.recheckAt >= epochMs(1_700_000_040_000));
  const after = decide(moved, epochMs(1_700_000_041_000));
  t.equal(after.graph.actions.length, 2, 'web moves');
  t.end();
});

void t.test('members of a group inherit its parameters and meta-attributes', (t) => {
  const { graph } = decide({
    resources: `<group id="g"><instance_attributes id="gi"><nvpair id="gi-p" name="port" value="80"/></instance_attributes>${meta('g', { 'target-role': 'Started' })}${primitive('web')}</group>`,
    nodes: { haone: { is: 'online', has: { web: STOPPED } } },
  });
  const start = graph.actions.find(({ kind }) => kind === 'resource');
  t.match(start, { task: 'start', parameters: { port: '80' } });
  t.end();
});

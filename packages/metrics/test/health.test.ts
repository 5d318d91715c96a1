import { parseXml } from '@holdfast/cib';
import { readClusterFromXml } from '@holdfast/crm-status';
import type { ClusterStatus } from '@holdfast/ipc';
import t from 'tap';
import { formatExposition, gauge } from '#src/exposition.js';
import { clusterHealth, isServiceActive, nodeHealth, resourceHealth } from '#src/health.js';
import { statisticsMetrics } from '#src/statistics.js';
import { verdictMetrics } from '#src/verdict.js';

type Local = Parameters<typeof clusterHealth>[0];
type Given = {
  readonly node?: string;
  readonly quorate?: boolean;
  readonly rc?: number;
  readonly isPeerPromoted?: boolean;
} & Partial<Local['serving']>;

function nodeState(id: number, name: string, task: string, rc: number): string {
  const op = (call: number, operation: string, code: number, target: number): string =>
    `<lrm_rsc_op id="db_${operation}_${call}" operation="${operation}" call-id="${call}" rc-code="${code}" op-status="0" interval="${call === 1 ? 0 : 1000}" transition-key="1:1:${target}:x"/>`;
  return `<node_state id="${id}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member">
    <lrm><lrm_resources><lrm_resource id="db" class="ocf" provider="t" type="db">
    ${op(1, task, 0, 0)}${op(2, 'monitor', rc, task === 'promote' ? 8 : 0)}
    </lrm_resource></lrm_resources></lrm></node_state>`;
}

function local({
  node = 'haone',
  quorate = true,
  rc = 8,
  isPeerPromoted = false,
  isViewValid = true,
  leaving = [],
}: Given): Local {
  const peer = isPeerPromoted
    ? nodeState(2, 'hatwo', 'promote', 8)
    : nodeState(2, 'hatwo', 'start', 0);
  const cib = parseXml(`<cib have-quorum="1" dc-uuid="1"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="haone"/><node id="2" uname="hatwo"/></nodes>
    <resources><master id="dbs"><primitive id="db" class="ocf" provider="t" type="db"/></master></resources>
    </configuration><status>${nodeState(1, 'haone', 'promote', rc)}${peer}</status></cib>`);
  if (!cib.ok) throw new Error(cib.fault.what);
  const cluster = {
    node,
    quorum: { quorate },
    ring: { members: [], links: [] },
  } as unknown as ClusterStatus;
  return { cluster, found: readClusterFromXml(cib.value, 0), serving: { isViewValid, leaving } };
}

void t.test('only a healthy promoted instance on a quorate member passes', (t) => {
  const rows: readonly (readonly [Given, number, string])[] = [
    [{}, 200, 'promoted'],
    [{ node: 'hatwo' }, 503, 'unpromoted'],
    [{ leaving: ['db'] }, 503, 'stopping'],
    [{ quorate: false }, 503, 'no-quorum'],
    [{ isViewValid: false }, 503, 'offline'],
    [{ rc: 9 }, 503, 'failed'],
    [{ isPeerPromoted: true }, 503, 'conflict'],
  ];
  for (const id of ['db', 'dbs'])
    for (const [given, status, word] of rows)
      t.same(resourceHealth(local(given), id, 'promoted'), { status, word }, `${id} ${word}`);
  t.equal(resourceHealth(local({ node: 'hatwo' }), 'db', 'unpromoted').status, 200);
  for (const [given, status, word] of rows)
    t.equal(isServiceActive(local(given), 'db'), status === 200, word);
  t.equal(isServiceActive(local({}), 'other'), undefined);
  t.equal(resourceHealth(local({}), 'other', undefined).status, 404);
  t.same(
    [nodeHealth(local({ rc: 9 })).word, clusterHealth(local({ rc: 9 })).word],
    ['online', 'failed'],
  );
  t.end();
});

void t.test('labels are escaped, and no series appears twice', (t) => {
  const labels = { value: 'a"\\\nb' };
  const text = formatExposition([
    gauge('x', 'Help.', [
      [labels, 0],
      [labels, 1],
      [{}, -Infinity],
    ]),
  ]);
  t.equal(text, '# HELP x Help.\n# TYPE x gauge\nx{value="a\\"\\\\\\nb"} 1\nx -Inf\n');
  t.end();
});

void t.test('only the promoted instance reports the lag of its replicas', (t) => {
  const replicaLags = [
    { resource: 'db', source: 'haone', node: 'hatwo', bytes: 7 },
    { resource: 'db', source: 'hatwo', node: 'haone', bytes: 9 },
  ];
  const statistics = { members: [], decisions: {}, lastFailover: null, replicaLags };
  const lags = statisticsMetrics(statistics, local({})).find(({ name }) => name.includes('lag'));
  t.strictSame(lags?.samples, [[{ resource: 'db', node: 'hatwo' }, 7]]);
  t.end();
});

void t.test('the verdict, both estimates and the rehearsal are exported', (t) => {
  const estimate = { totalMs: 9000, detectMs: 0, fenceMs: 0, startMs: 0, powerLossMs: 700 };
  const text = formatExposition(
    verdictMetrics({
      ...{ state: 'ready', sinceMs: 0, isCurrent: true, causes: [], overrides: [] },
      ...{ isProven: false, unproven: [] },
      nodes: [{ node: 'a', isReady: true, moves: [], lost: [], estimate }],
      rehearsal: { atMs: 5000, isGood: false, text: '', outageMs: null },
    }),
  );
  t.same(text.match(/^holdfast_(?!failover_verdict.* 0$).*/gm), [
    'holdfast_failover_verdict{verdict="unproven"} 1',
    'holdfast_failover_outage_seconds{failure="hang",node="a"} 9',
    'holdfast_failover_outage_seconds{failure="power-loss",node="a"} 0.7',
    'holdfast_rehearsal_success 0',
    'holdfast_rehearsal_timestamp_seconds 5',
  ]);
  t.end();
});

/** Tests when the constraint of an "until done" move can be removed. */
import { assert, epochMs } from '@holdfast/base';
import { readCib } from '@holdfast/cib';
import { schedule } from '@holdfast/scheduler';
import t from 'tap';
import { finishedManualMoves } from '#src/finished-moves.js';
import {
  group,
  meta,
  type NodeShape,
  NOW_SECONDS,
  primitive,
  read,
  RUNS,
  type Shape,
  STOPPED,
} from './support/cluster.ts';

const NOW = epochMs(Date.UTC(2026, 10, 25));

const NO_PARAMETERS = 'f2317cad3d54cec5d7d7aa7d0bf35cf8';

function finished(more: {
  readonly on: string;
  readonly stickiness: number;
  readonly move: string;
  readonly isMaintained?: boolean;
}) {
  const state = (id: number, name: string): string => {
    const rc = name === more.on ? 0 : 7;
    const task = name === more.on ? 'start' : 'monitor';
    const op = `<lrm_rsc_op id="web_last_0" operation_key="web_${task}_0" operation="${task}" call-id="5" rc-code="${rc}" op-status="0" interval="0" transition-key="1:1:${rc}:a" transition-magic="0:${rc};1:1:${rc}:a" op-digest="${NO_PARAMETERS}"/>`;
    return `<node_state id="${id}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="${id}"><lrm_resources><lrm_resource id="web" class="ocf" provider="heartbeat" type="Dummy">${op}</lrm_resource></lrm_resources></lrm></node_state>`;
  };
  const xml = `<cib validate-with="none" have-quorum="1" dc-uuid="1"><configuration>
<crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/><nvpair id="o2" name="maintenance-mode" value="${more.isMaintained === true}"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>
<resources><primitive id="web" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="m"><nvpair id="m1" name="resource-stickiness" value="${more.stickiness}"/></meta_attributes></primitive></resources>
<constraints><rsc_location id="home" rsc="web" node="node1" score="50"/>${more.move}</constraints>
</configuration><status>${state(1, 'node1')}${state(2, 'node2')}</status></cib>`;
  const read = readCib(xml);
  if (!read.ok) throw new Error(JSON.stringify(read.fault));
  return finishedManualMoves(read.value.cib, NOW).ids;
}

const MOVE = (note: string): string =>
  `<rsc_location id="cli-prefer-web" rsc="web" role="Started" node="node2" score="INFINITY"><!-- by root at 2026-11-24T23:00:00Z${note} --></rsc_location>`;
const UNTIL_DONE = MOVE(', until done');

void t.test(
  'the constraint is removed once the resource runs on the target and would stay without it',
  (t) => {
    t.same(finished({ on: 'node2', stickiness: 100, move: UNTIL_DONE }), ['cli-prefer-web']);
    t.same(
      finished({ on: 'node2', stickiness: 0, move: UNTIL_DONE }),
      [],
      'the resource would move back',
    );
    t.same(
      finished({ on: 'node2', stickiness: 100, move: MOVE('') }),
      [],
      'an ordinary move stays until it is cleared',
    );
    t.same(
      finished({ on: 'node2', stickiness: 0, move: UNTIL_DONE, isMaintained: true }),
      [],
      'the resource would move back after maintenance',
    );
    t.end();
  },
);

const BAN = UNTIL_DONE.replace('cli-prefer-web', 'cli-ban-web-on-node1').replace(
  'node="node2" score="',
  'node="node1" score="-',
);
const online = (has: NonNullable<NodeShape['has']>, transient = {}): NodeShape => ({
  is: 'online',
  has,
  transient,
});
const broken = (id: string, others = {}): NodeShape =>
  online({ ...others, [id]: ['!start 1', 'stop 0'] }, { [`fail-count-${id}#start_0`]: 'INFINITY' });

function outcome(
  node1: NodeShape,
  node2: NodeShape,
  more: Partial<Shape> = {},
  seconds = NOW_SECONDS,
): string {
  const cib = read({
    resources: primitive('web'),
    constraints: UNTIL_DONE,
    nodes: { node1, node2 },
    ...more,
  });
  const now = epochMs(seconds * 1000);
  assert(schedule({ cib, now }).graph.actions.length === 0, 'the cluster is idle');
  const { ids, failed, recheckInMs } = finishedManualMoves(cib, now);
  if (ids.length > 0) return failed.length > 0 ? 'failed' : 'done';
  return recheckInMs === undefined ? 'kept' : 'rechecked';
}

void t.test('a failed or impossible move ends', (t) => {
  const [active, idle] = [online({ web: RUNS }), online({ web: STOPPED })];
  t.equal(outcome(active, broken('web')), 'failed');
  t.equal(outcome(active, { is: 'left' }), 'failed');
  t.equal(outcome(active, { ...idle, attributes: { standby: 'on' } }), 'failed');
  t.equal(outcome(active, idle, { properties: { 'maintenance-mode': 'true' } }), 'failed');
  t.equal(outcome(idle, idle, { defaults: { 'target-role': 'Stopped' } }), 'kept');
  t.equal(outcome(active, broken('web'), { constraints: MOVE('') }), 'kept');
  t.end();
});

void t.test('a ban that keeps a service down ends', (t) => {
  t.equal(outcome(online({ web: STOPPED }), broken('web'), { constraints: BAN }), 'failed');
  const grouped = { constraints: BAN, resources: group('web', ['ip', 'app']) };
  t.equal(
    outcome(online({ ip: STOPPED, app: STOPPED }), broken('app', { ip: RUNS }), grouped),
    'failed',
  );
  t.end();
});

void t.test('the move of a promotable clone is judged by its promoted instance', (t) => {
  const resources = `<clone id="web">${meta('web', { promotable: 'true' })}${primitive('db')}</clone>`;
  const primary = online({ db: ['promote 0'] }, { 'master-db': '1000' });
  const [replica, stopped] = [online({ db: RUNS }), online({ db: ['stop 0'] })];
  t.equal(outcome(primary, replica, { resources }), 'failed');
  t.equal(outcome(replica, replica, { resources }), 'kept');
  t.equal(outcome(replica, primary, { resources }), 'done');
  const banned = { resources, constraints: BAN };
  t.equal(outcome(stopped, replica, banned, NOW_SECONDS - 90), 'rechecked');
  t.equal(outcome(stopped, replica, banned), 'failed');
  t.end();
});

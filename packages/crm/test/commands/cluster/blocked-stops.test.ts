/** Tests that every stop that the scheduler blocks is reported with its cause. */
import { parseXml } from '@holdfast/cib';
import t, { type Test } from 'tap';
import { eventually } from '@holdfast/base/test/eventually.js';
import { watchStopFromShell } from '#src/commands/cluster/stop-progress.js';
import { crm, shellFor } from '../../support/crm.js';
import { fakeDaemon, type FakeDaemon } from '../../support/fake-daemon.js';

const AGENT = 'class="ocf" provider="pacemaker" type="Dummy"';

function primitive(id: string, meta = ''): string {
  const [name = '', value = ''] = meta.split('=');
  const set = `<meta_attributes id="${id}-m"><nvpair id="${id}-m1" name="${name}" value="${value}"/></meta_attributes>`;
  return `<primitive id="${id}" ${AGENT}>${meta === '' ? '' : set}</primitive>`;
}

const started = (id: string): string =>
  `<lrm_resource id="${id}" ${AGENT}><lrm_rsc_op id="${id}_last_0" operation="start" operation_key="${id}_start_0" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x"/></lrm_resource>`;

/** Starts a fake daemon on which disk, db and app run on haone, which is shutting down. */
function leavingNode(t: Test, resources: string, constraints = ''): Promise<FakeDaemon> {
  const cib =
    parseXml(`<cib have-quorum="1" admin_epoch="0" epoch="7" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="haone"/></nodes><resources>${resources}</resources><constraints>${constraints}</constraints></configuration>
    <status><node_state id="1" uname="haone" in_ccm="true" crmd="online" join="member" expected="member">
    <transient_attributes id="1"><instance_attributes id="s"><nvpair id="s1" name="shutdown" value="1"/></instance_attributes></transient_attributes>
    <lrm id="1"><lrm_resources>${['disk', 'db', 'app'].map(started).join('')}</lrm_resources></lrm></node_state></status></cib>`);
  if (!cib.ok) throw new Error(cib.fault.what);
  return fakeDaemon(t, cib.value);
}

const group = (meta: string): string =>
  `<group id="shop">${primitive('disk')}${primitive('db')}${primitive('app', meta)}</group>`;
const separate = (meta: string): string =>
  primitive('disk') + primitive('db') + primitive('app', meta);
const order = (first: string, then: string): string =>
  `<rsc_order id="${first}-${then}" first="${first}" then="${then}"/>`;

const ROWS: readonly (readonly [
  why: string,
  resources: string,
  constraints: string,
  cause: RegExp,
])[] = [
  [
    'a group member in maintenance',
    group('maintenance=true'),
    '',
    /app is unmanaged: .*maintenance/,
  ],
  ['an unmanaged group member', group('is-managed=false'), '', /app is unmanaged: .*is-managed/],
  ['a loop of orders', separate(''), order('disk', 'db') + order('db', 'disk'), /form a loop/],
];

void t.test('crm explain stop reports each blocked stop', async (t) => {
  for (const [why, resources, constraints, cause] of ROWS) {
    const daemon = await leavingNode(t, resources, constraints);
    for (const id of ['disk', 'db']) {
      const { out } = await crm(daemon, ['explain', 'stop', id]);
      t.match(out, `${id} has not stopped on haone`, why);
      t.match(out, cause, why);
    }
  }
  // Outside a group, an ordering constraint with an unmanaged resource does not block the stop.
  const free = await leavingNode(t, separate('is-managed=false'), order('db', 'app'));
  t.match((await crm(free, ['explain', 'stop'])).out, /no stop operation is blocked/);
});

void t.test('crm cluster stop reports a blocked stop while it waits', async (t) => {
  const daemon = await leavingNode(t, group('maintenance=true'));
  daemon.stopping.push({ waitsFor: [], escalatesInMs: 60_000 });
  const { shell } = (await shellFor(daemon, false, '/nonexistent')).place;
  t.teardown(() => shell.client?.close());
  let printed = '';
  const io = { ...shell.io, err: (text: string) => void (printed += text) };
  await watchStopFromShell(
    { ...shell, io },
    eventually('the cause is printed', () => printed.includes('shutdown-escalation')),
  );
  t.match(printed, /stop of db on haone, which is blocked: .*app is unmanaged.*; fix: crm /);
});

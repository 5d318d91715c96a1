import { epochMs } from '@holdfast/base';
import { readCib } from '@holdfast/cib';
import { readClusterStatus } from '@holdfast/status';
import t from 'tap';
import { planRehearsal } from '#src/rehearsal/plan.js';
import { NO_REHEARSAL } from '#src/rehearsal/record.js';

const ONLINE = 'in_ccm="true" crmd="online" join="member" expected="member"';
const attribute = (name: string, value: string): string =>
  `<instance_attributes id="${name}"><nvpair id="${name}-0" name="${name}" value="${value}"/></instance_attributes>`;

/** Plans for a pair whose service runs on the second node, and returns each round's node and devices. */
async function plan({
  powerCycle = true,
  targets = 'one two',
  mode = 'none',
  hasWatchdog = false,
  failedCycles = [] as string[],
  change = null as string | null,
}): Promise<string> {
  const read =
    readCib(`<cib epoch="1" admin_epoch="0" num_updates="0" have-quorum="1"><configuration>
    <nodes><node id="1" uname="one">${attribute(mode, 'true')}</node><node id="2" uname="two"/></nodes>
    <resources><primitive id="web" class="systemd" type="web"/>
    <primitive id="pdu" class="stonith" type="fence-pdu">${attribute('pcmk_host_list', targets)}</primitive></resources>
    </configuration><status><node_state id="1" uname="one" ${ONLINE}/><node_state id="2" uname="two" ${ONLINE}>
    <lrm id="2"><lrm_resources><lrm_resource id="web" class="systemd" type="web">
    <lrm_rsc_op id="web_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0"/>
    </lrm_resource></lrm_resources></lrm></node_state></status></cib>`);
  if (!read.ok) throw new Error(JSON.stringify(read.fault));
  const nodes = [
    { node: 'one', moves: [] },
    { node: 'two', moves: [{ resource: 'web', task: 'start', to: 'one' }] },
  ];
  const context = {
    now: () => 0,
    watchdogOf: () => (hasWatchdog ? 'dog' : undefined),
    isIdle: () => true,
    runningChange: () => Promise.resolve(change),
    preflight: () => Promise.resolve(),
    readiness: () => Promise.resolve({ state: 'ready', isCurrent: true, causes: [], nodes }),
    status: () => readClusterStatus(read.value.cib, epochMs(0)),
  } as unknown as Parameters<typeof planRehearsal>[0];
  const request = {
    user: 'root',
    powerCycle,
    checks: [],
    timeoutMs: 1000,
    checkTimeoutMs: 1000,
    isScheduled: false,
  };
  const rounds = await planRehearsal(context, request, { ...NO_REHEARSAL, failedCycles });
  return rounds.map(({ node, devices }) => [node, ...devices].join(' ')).join(', ');
}

void t.test('a rehearsal is refused during a change to the hosts', async (t) => {
  await t.rejects(plan({ change: 'crm setup vm is running' }), /setup vm is running; wait/);
});

void t.test('the standby is power-cycled last, unless it is set aside', async (t) => {
  t.equal(await plan({}), 'two pdu, one pdu');
  t.equal(await plan({ powerCycle: false }), 'two');
  for (const options of [{ mode: 'standby' }, { mode: 'maintenance' }, { targets: 'two' }])
    t.equal(await plan(options), 'two pdu');
  await t.rejects(plan({ targets: 'one' }), /no fence device can power-cycle two/);
});

void t.test('a failed power cycle must be repeated for as long as that is possible', async (t) => {
  const plain = { powerCycle: false, failedCycles: ['one'] };
  await t.rejects(plan(plain), /a --power-cycle has failed/);
  t.equal(await plan({ ...plain, powerCycle: true }), 'two pdu, one pdu');
  await t.rejects(plan({ failedCycles: ['one'], mode: 'standby' }), /for one .*bring that node/);
  t.equal(await plan({ failedCycles: ['two', 'removed'], mode: 'standby' }), 'two pdu');
  t.equal(await plan({ ...plain, targets: 'one' }), 'two');
});

void t.test('a watchdog is drilled after the devices, or alone', async (t) => {
  t.equal(await plan({ hasWatchdog: true, targets: 'one' }), 'two dog, one pdu dog');
  t.equal(await plan({ hasWatchdog: true, powerCycle: false }), 'two');
});

/** Tests when `crm status` may reuse the scheduler's explanation. */
import { epochMs } from '@holdfast/base';
import { readCib } from '@holdfast/cib';
import type { ScheduleInput } from '@holdfast/scheduler';
import t from 'tap';
import { reusingSchedule } from '#src/tools/status-schedule.js';

const START_SECONDS = 1_800_000_000;

type Parts = { readonly node?: string; readonly meta?: string; readonly attributes?: string };

const pair = (name: string, value: string | number): string =>
  `<nvpair id="${name}" name="${name}" value="${value}"/>`;

function inputAt(ms: number, { node = '', meta = '', attributes = '' }: Parts = {}): ScheduleInput {
  const read = readCib(`<cib have-quorum="1"><configuration><crm_config/>
    <nodes><node id="1" uname="one">${node}</node></nodes>
    <resources><primitive id="web" class="ocf" provider="p" type="D">
      <meta_attributes id="meta">${meta}</meta_attributes></primitive></resources>
    <constraints/></configuration><status>
    <node_state id="1" uname="one" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1"><instance_attributes id="set">${attributes}</instance_attributes></transient_attributes>
      <lrm id="1"><lrm_resources><lrm_resource id="web" class="ocf" provider="p" type="D">
        <lrm_rsc_op id="web_last_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0"/>
      </lrm_resource></lrm_resources></lrm>
    </node_state></status></cib>`);
  if (!read.ok) throw new Error('no CIB');
  return { cib: read.value.cib, now: epochMs(START_SECONDS * 1000 + ms), explain: true };
}

function isReused(first: ScheduleInput, second: ScheduleInput): boolean {
  const schedule = reusingSchedule();
  return schedule(first) === schedule(second);
}

void t.test('a copy of the same CIB gets the same result for a limited time', (t) => {
  t.ok(isReused(inputAt(0), inputAt(9999)));
  t.notOk(isReused(inputAt(0), inputAt(10_000)));
  t.notOk(isReused(inputAt(0), inputAt(-1)), 'the clock was set back');
  t.end();
});

void t.test('any change of the input causes a new run', (t) => {
  t.notOk(isReused(inputAt(0), inputAt(1, { meta: pair('target-role', 'Stopped') })));
  t.notOk(isReused(inputAt(0), inputAt(1, { attributes: pair('standby', 'on') })));
  t.notOk(isReused({ ...inputAt(0), explain: false }, inputAt(1)));
  t.end();
});

void t.test('a result ends when a failure expires', (t) => {
  const failed = {
    meta: pair('failure-timeout', '3s'),
    attributes: pair('fail-count-web#start_0', 1) + pair('last-failure-web#start_0', START_SECONDS),
  };
  t.ok(isReused(inputAt(0, failed), inputAt(3999, failed)));
  t.notOk(isReused(inputAt(0, failed), inputAt(4000, failed)));
  t.end();
});

void t.test('a date rule prevents reuse, even if it has no recheck time', (t) => {
  const node = `<instance_attributes id="nightly"><rule id="rule" score="0">
    <date_expression id="date" operation="date_spec"><date_spec id="spec" hours="3"/></date_expression>
    </rule>${pair('standby', 'on')}</instance_attributes>`;
  t.notOk(isReused(inputAt(0, { node }), inputAt(1, { node })));
  t.end();
});

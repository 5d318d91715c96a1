/** Tests `crm history replay --unless`, which takes the cause to remove in the wording of `crm explain`. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { assert, epochMs } from '@holdfast/base';
import { GOLDEN } from '@holdfast/base/test/needs.js';
import { type Cib, readCib } from '@holdfast/cib';
import { type CauseRemoval, cibWithout, schedule } from '@holdfast/scheduler';
import { withoutCause } from '#src/commands/history/remove-cause.js';

function read(text: string): Cib {
  const found = readCib(text);
  assert(found.ok, 'it is a CIB');
  return found.value.cib;
}

function pairs(tag: string, id: string, values: Readonly<Record<string, string>>): string {
  const each = Object.entries(values).map(
    ([name, value], index) => `<nvpair id="${id}-${index}" name="${name}" value="${value}"/>`,
  );
  return `<${tag} id="${id}">${each.join('')}</${tag}>`;
}

const now = epochMs(1_700_000_000_000);
const MEMBER = 'in_ccm="true" crmd="online" join="member" expected="member"';
const CIB = read(`<cib have-quorum="0" validate-with="pacemaker-3.7"><configuration>
<crm_config>${pairs('cluster_property_set', 'o', { 'stonith-enabled': 'false', 'symmetric-cluster': 'false' })}</crm_config>
<nodes><node id="1" uname="haone" score="5"/><node id="2" uname="hatwo">${pairs('instance_attributes', 'n', { standby: 'on' })}</node><node id="3" uname="hathree"/></nodes>
<resources><primitive id="web" class="ocf" provider="pacemaker" type="Dummy">${pairs('meta_attributes', 'm', { 'migration-threshold': '3', 'target-role': 'Stopped' })}${pairs('utilization', 'u', { cpu: '2' })}</primitive></resources>
<constraints><rsc_location id="likes-two" rsc="web" node="hatwo" score="10"/></constraints>
</configuration><status>
<node_state id="1" uname="haone" ${MEMBER}><transient_attributes id="1">${pairs('instance_attributes', 's', { 'fail-count-web#start_0': '3', '#health-disk': 'red', 'master-web': '5' })}</transient_attributes>
<lrm id="1"><lrm_resources><lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" interval="0" call-id="1" rc-code="1" op-status="0" transition-key="1:1:0:x"/></lrm_resource></lrm_resources></lrm></node_state>
<node_state id="2" uname="hatwo" ${MEMBER}/>
<node_state id="3" uname="hathree" in_ccm="false" crmd="offline" join="down" expected="member"/>
</status></cib>`);

const FAILURES = { kind: 'failures', node: 'haone', of: 'web' } as const;
const STANDBY = { kind: 'node-attribute', node: 'hatwo', name: 'standby' } as const;
const CONSTRAINT = { kind: 'constraint', id: 'likes-two' } as const;
const PRESENCE = { kind: 'presence', node: 'hathree' } as const;
const STARTED = { kind: 'option', owner: 'web', name: 'target-role', value: 'Started' } as const;

const table: readonly (readonly [words: string, ...removals: CauseRemoval[]])[] = [
  ['fail-count of web on haone', FAILURES],
  ['fail-count 3 of web there, migration-threshold 3', FAILURES],
  ['web failed on haone', { ...FAILURES, kind: 'cleanup' }],
  [
    'web_start_0 failed on haone, and on-fail says stop',
    { kind: 'operation', node: 'haone', key: 'web_start_0' },
  ],
  ['hatwo is on standby', STANDBY],
  ['standby of hatwo', STANDBY],
  ['hathree is offline', PRESENCE],
  ['deadman ticket was lost, by constraint likes-two', CONSTRAINT],
  ['hathree is lost and not proven off: peer is no longer part of the cluster', PRESENCE],
  ['migration-threshold=3 of web', { ...STARTED, name: 'migration-threshold', value: undefined }],
  ['target-role of web', STARTED],
  ['guest is leaving: target-role=Stopped of web', STARTED],
  ['constraint likes-two, by colocation other', CONSTRAINT],
  ['constraint likes-two (tried: 10 with it, 5 without)', CONSTRAINT],
  ['likes-two', CONSTRAINT],
  ['constraint likes-two, via colocation other', CONSTRAINT],
  ['deadman ticket was lost, via constraint likes-two', CONSTRAINT],
  [
    'hathree is lost and has not been confirmed off: peer is no longer part of the cluster',
    PRESENCE,
  ],
  ['guest is shutting down: target-role=Stopped for web', STARTED],
  ['db is unmanaged: target-role=Stopped for web', STARTED],
  ['db is left alone: target-role=Stopped of web', STARTED],
  ['stonith-enabled=false', { kind: 'property', name: 'stonith-enabled', value: 'true' }],
  [
    'symmetric-cluster=false, and nothing allows web on haone',
    { kind: 'property', name: 'symmetric-cluster', value: 'true' },
  ],
  ['this partition does not have quorum, and no-quorum-policy=stop', { kind: 'quorum' }],
  ['health of haone', { kind: 'node-attribute', node: 'haone', name: '#health' }],
  ['the utilization of web is more than is left there', { kind: 'utilization', resource: 'web' }],
  ['promotion score of web on haone', { ...FAILURES, kind: 'promotion-score' }],
  ['score of node haone', { kind: 'node-score', node: 'haone' }],
  ['hatwo is on standby; target-role=Stopped of web', STANDBY, STARTED],
];

for (const [words, ...removals] of table) {
  void t.test(`"${words}" removes exactly that cause`, (t) => {
    const changed = withoutCause(CIB, words, now);
    t.strictSame(changed, { ok: true, value: cibWithout(CIB, removals) });
    t.strictNotSame(changed, { ok: true, value: CIB });
    t.end();
  });
}

void t.test('a fencing reason selects the nodes that it applies to', (t) => {
  const cib = cibWithout(CIB, [{ kind: 'property', name: 'stonith-enabled', value: 'true' }]);
  const changed = withoutCause(cib, 'peer is no longer part of the cluster', now);
  t.strictSame(changed, { ok: true, value: cibWithout(cib, [PRESENCE]) });
  t.end();
});

void t.test('a cause that did not apply, or is unknown, is rejected', (t) => {
  for (const words of [
    'fail-count of web on hatwo',
    'hatwo is offline',
    'hanine is offline',
    'health of hatwo',
    'constraint none',
    'is-managed=false of web',
    'target-role=Stopped of none',
    'maintenance-mode=true',
    'stonith-enabled=true',
  ]) {
    t.match(withoutCause(CIB, words, now), { fault: `"${words}" does not apply` }, words);
  }
  t.match(withoutCause(CIB, 'hatwo is on standby; it had rained', now), {
    fault: 'unrecognized cause "it had rained"; write it as crm explain prints it',
  });
  t.end();
});

void t.test('every removable cause reported for the recorded clusters is accepted', (t) => {
  const directory = join(GOLDEN, 'scheduler/xml');
  const faults: string[] = [];
  let count = 0;
  for (const file of readdirSync(directory)) {
    const cib = read(readFileSync(join(directory, file), 'utf8'));
    const { ledger } = schedule({ cib, now, explain: true });
    const answers = cib.configuration.resources.flatMap(({ id }) => ledger?.explain(id) ?? []);
    const causes = answers.flatMap(({ unmanagedBy, parts, standings, roles }) => [
      ...unmanagedBy,
      ...parts.flatMap(({ stoppedBy, keptBy }) => [...stoppedBy, ...keptBy]),
      ...[...standings, ...roles].flatMap(({ barriers, terms }) => [
        ...barriers,
        ...terms.map(({ cause }) => cause),
      ]),
    ]);
    const changeable = causes.filter(({ removals }) => removals !== undefined);
    for (const text of new Set(changeable.map((cause) => cause.text))) {
      const changed = withoutCause(cib, text, now);
      if (!changed.ok) faults.push(`${file}: ${changed.fault}`);
      count += 1;
    }
  }
  t.same(faults, []);
  t.ok(count > 100, `${count} causes`);
  t.end();
});

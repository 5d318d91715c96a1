import t from 'tap';
import {
  applyCibDiff,
  changeCib,
  cibDigest,
  cibFileDigest,
  type CibOperation,
  describeCibOperationFault,
  firstChild,
  formatXml,
  queryCib,
  type XmlElement,
  writeCibDiff,
} from '@holdfast/cib';
import { parsed } from './support/cases.js';

const CIB = parsed(`<cib crm_feature_set="3.16.1" admin_epoch="0" epoch="5" num_updates="3">
  <configuration><crm_config/><nodes/>
    <resources><primitive id="r1" class="ocf" provider="pacemaker" type="Dummy"/></resources>
    <constraints><rsc_location id="l1" rsc="r1" node="node1" score="50"/></constraints>
  </configuration><status/></cib>`);

const at = (name: string): { kind: 'section'; name: string } => ({ kind: 'section', name });

/** Returns the version and the constraints after the operations, or the error message. */
function after(...operations: readonly CibOperation[]): string {
  const changed = changeCib(CIB, operations);
  if (!changed.ok) return describeCibOperationFault(changed.fault);
  const { admin_epoch: admin, epoch, num_updates: updates } = changed.value.attributes;
  const section = firstChild(firstChild(changed.value, 'configuration'), 'constraints');
  const lines = section?.children.map((child) => formatXml(child as XmlElement).trim()) ?? [];
  return [`${admin ?? ''}.${epoch ?? ''}.${updates ?? ''}`, ...lines].join(' ');
}

const L1 = '<rsc_location id="l1" rsc="r1" node="node1" score="50"/>';
const location = parsed('<rsc_location id="l2" rsc="r1" node="node2" score="1"/>');

void t.test('each change increments the version once (C8.2)', (t) => {
  const create: CibOperation = { kind: 'create', scope: at('constraints'), data: location };
  t.equal(after(create), `0.6.0 ${L1} ${formatXml(location).trim()}`);
  const erase: CibOperation = { kind: 'delete', scope: at('constraints'), data: location };
  t.equal(
    after(create, erase),
    `0.5.3 ${L1}`,
    'operations that cancel out leave the version unchanged',
  );
  t.equal(after({ kind: 'bump' }), `0.6.4 ${L1}`);
  t.equal(after({ kind: 'erase' }), '1.6.0');
  t.equal(after(create, create), '<rsc_location id="l2"> already exists: modify or replace it');
  t.end();
});

void t.test('modify can create a missing element, which counts as a configuration change', (t) => {
  const data = parsed('<alert id="a" path="/bin/true"/>');
  t.equal(after({ kind: 'modify', scope: at('alerts'), data, mayCreate: true }), `0.6.0 ${L1}`);
  t.equal(
    after({ kind: 'modify', scope: at('alerts'), data, mayCreate: false }),
    'could not find <alert id="a">',
  );
  t.end();
});

void t.test('admin_epoch can be raised, and an older version is rejected', (t) => {
  const set = (data: string): CibOperation => ({
    kind: 'modify',
    scope: at('cib'),
    data: parsed(data),
    mayCreate: false,
  });
  t.equal(after(set('<cib admin_epoch="admin_epoch++"/>')), `1.5.4 ${L1}`);
  t.equal(
    after(set('<cib epoch="4"/>')),
    'version 0.4.3 is older than 0.5.3: reread the CIB and retry the change',
  );
  t.end();
});

void t.test('a diff applies only to the version that it was made from', (t) => {
  const changed = changeCib(CIB, [{ kind: 'create', scope: at('constraints'), data: location }]);
  if (!changed.ok) throw new Error(changed.fault.kind);
  const diff = writeCibDiff(CIB, changed.value, { withVersion: true });
  if (diff === undefined) throw new Error('there is a difference');
  const applied = applyCibDiff(CIB, diff);
  t.equal(applied.ok && formatXml(applied.value), formatXml(changed.value));
  const again = applyCibDiff(changed.value, diff);
  t.equal(again.ok ? undefined : again.fault.kind, 'older-version');
  const loose = writeCibDiff(CIB, changed.value, { withVersion: false });
  t.notOk(loose !== undefined && firstChild(loose, 'version'));
  t.equal(writeCibDiff(CIB, CIB, { withVersion: true }), undefined);
  t.end();
});

void t.test('the error for an unknown section lists the valid ones', (t) => {
  const answer = queryCib(CIB, at('resource'));
  t.match(
    answer.ok ? '' : describeCibOperationFault(answer.fault),
    /^unknown section "resource": expected cib, all, configuration, .*tags$/,
  );
  t.end();
});

/** Recorded from `cibadmin -5` and `-6` of Pacemaker 2.1.5. */
void t.test('digests', (t) => {
  t.equal(
    cibFileDigest(parsed('<a b="x&lt;&quot;y&apos;z&amp;"/>')),
    'b212cda425743399794a12471ad4bf20',
  );
  const told =
    '<cib crm_feature_set="3.16.1" x="1" cib-last-written="2" update-user="x"><b crm-debug-origin="2" update-client="q"/></cib>';
  t.equal(cibDigest(parsed(told)), '9934190d47917eb31d1ebd5a535584dd');
  t.end();
});

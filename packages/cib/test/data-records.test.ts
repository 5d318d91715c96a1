/** Data records survive changes of the configuration. */
import { valueOf } from '@holdfast/base/test/value-of.js';
import {
  findCibDataRecords,
  formatXml,
  guardCibDataRecords,
  keepCibDataRecords,
  parseXml,
  verifyConfiguration,
  withoutCibDataRecords,
} from '@holdfast/cib';
import t from 'tap';

const pair = (name: string, value: string) =>
  `<nvpair id="p-${name}" name="${name}" value="${value}"/>`;
const node = (pairs: string, name = 'a') =>
  `<node id="${name}" uname="${name}"><instance_attributes id="nodes-${name}">${pairs}</instance_attributes></node>`;
const clone = (id: string) =>
  `<clone id="${id}"><primitive id="paf" type="pgsqlms"><instance_attributes id="i">${pair('drbd_resource', 'r0')}</instance_attributes></primitive></clone>`;
const fence = (id: string) => `<rsc_location rsc="${id}" id="drbd-fence-by-handler-r0-${id}"/>`;

function cib({ options = '', nodes = '', resources = clone('disks'), constraints = '' }) {
  return valueOf(
    parseXml(`<cib><configuration><crm_config>${options}</crm_config><nodes>${nodes}</nodes>
<resources>${resources}</resources><constraints>${constraints}</constraints></configuration></cib>`),
  );
}

type Parts = Parameters<typeof cib>[0];
const kept = (current: Parts, proposed: Parts) =>
  formatXml(keepCibDataRecords(cib(current), cib(proposed)).cib);
const text = (parts: Parts) => formatXml(cib(parts));

void t.test('the records of each agent are kept, and other attributes are replaced', (t) => {
  const names = ['postgres-db-system', 'holdfast-record-x-y', 'pgsql-data-status', 'master-paf'];
  for (const name of names) {
    const parts = (record: string, other: string) => ({
      nodes: node(pair(name, record) + pair('master-eligible', other)),
    });
    t.equal(kept(parts('new', 'new'), parts('old', 'old')), text(parts('new', 'old')), name);
  }
  const options = (value: string) => ({
    options: `<cluster_property_set id="mysql_replication">${pair('db_REPL_INFO', value)}</cluster_property_set>`,
  });
  t.equal(kept(options('new'), options('old')), text(options('new')));
  t.match(kept(options('new'), {}), /id="mysql_replication">\s*<nvpair .*value="new"/);
  t.equal(kept({}, options('old')), text({}));
  t.end();
});

void t.test('a second attribute with the same name cannot hide a record', (t) => {
  const outdated = pair('postgres-db-data', 'outdated');
  const complete = pair('postgres-db-data', 'complete');
  for (const both of [outdated + complete, complete + outdated]) {
    const result = keepCibDataRecords(cib({ nodes: node(outdated) }), cib({ nodes: node(both) }));
    t.same(
      findCibDataRecords(result.cib).map(({ element }) => element.attributes['value']),
      ['outdated'],
    );
  }
  t.end();
});

void t.test('a DRBD constraint follows its volume', (t) => {
  const fenced = { constraints: fence('disks') };
  t.equal(kept(fenced, {}), text(fenced));
  t.equal(kept({}, fenced), text({}), 'it does not return after the resynchronization');
  t.equal(kept({ resources: '' }, fenced), text(fenced), 'it is loaded with a new volume');
  const renamed = { resources: clone('other') };
  t.equal(kept(fenced, renamed), text({ ...renamed, constraints: fence('other') }));
  const erased = keepCibDataRecords(cib(fenced), cib({ resources: '' })).cib;
  t.equal(formatXml(keepCibDataRecords(erased, cib({})).cib), text(fenced));
  t.equal(formatXml(withoutCibDataRecords(cib(fenced))), text({}));
  t.end();
});

void t.test('a removed node takes its records with it, unless several nodes are removed', (t) => {
  const [a = '', b = ''] = ['a', 'b'].map((name) => node(pair('postgres-db-data', 'x'), name));
  const labels = (nodes: string) =>
    findCibDataRecords(guardCibDataRecords(cib({ nodes: a + b }), cib({ nodes })).cib).map(
      ({ label }) => label,
    );
  t.same(labels(a), ['postgres-db-data of a']);
  t.same(labels(''), ['postgres-db-data of a', 'postgres-db-data of b']);
  t.end();
});

void t.test('the removal of a node with records states the loss', (t) => {
  const [a = '', b = ''] = ['a', 'b'].map((name) => node(pair('postgres-db-data', 'x'), name));
  const { loss } = guardCibDataRecords(cib({ nodes: a + b }), cib({ nodes: a }));
  t.match(loss, /postgres-db-data of b\. .* are lost/);
  t.end();
});

void t.test('the constraint of a deleted volume is not described as useless', (t) => {
  const rule = '<rule id="own-r0-rule-disks" role="Master" score="-INFINITY"/>';
  const constraints = `<rsc_location rsc="disks" id="own-r0-disks">${rule}</rsc_location>`;
  const resources = '<primitive id="web" class="ocf" provider="holdfast" type="dummy"/>';
  const after = keepCibDataRecords(cib({ constraints }), cib({ resources })).cib;
  const fault = verifyConfiguration(after).find(({ attribute }) => attribute === 'rsc-pattern');
  t.match(fault?.what, /writes can be lost/);
  t.end();
});

void t.test('only the record of a copy that may be outdated needs force', (t) => {
  const ofVolume = (...volumes: { resource: string; isInSync: boolean }[]) =>
    guardCibDataRecords(cib({ constraints: fence('disks') }), cib({}), volumes).refusal;
  t.match(ofVolume(), /r0-disks may keep an outdated copy/);
  t.ok(ofVolume({ resource: 'r0', isInSync: false }, { resource: 'r1', isInSync: true }));
  t.notOk(ofVolume({ resource: 'r0', isInSync: true }, { resource: 'r1', isInSync: false }));
  const ofNode = (value: string) =>
    guardCibDataRecords(
      cib({ nodes: node(pair('postgres-db-data', value)) }),
      cib({ nodes: node('') }),
    ).refusal;
  t.ok(ofNode('outdated'));
  t.notOk(ofNode('complete'));
  t.end();
});

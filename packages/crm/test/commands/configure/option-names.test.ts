/** Tests that the old and new names of an option refer to the same setting. */
import {
  clusterOption,
  describeCibFault,
  parseXml,
  readConfiguration,
  verifyConfiguration,
  type XmlElement,
} from '@holdfast/cib';
import t from 'tap';
import { crm } from '../../support/crm.js';
import { fakeDaemon } from '../../support/fake-daemon.js';

function cibWith(setId: string, more = ''): XmlElement {
  const cib = parseXml(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>
    <cluster_property_set id="${setId}"><nvpair id="o" name="fencing-enabled" value="false"/>${more}</cluster_property_set>
    </crm_config><nodes/><resources><clone id="c"><meta_attributes id="m"><nvpair id="m1" name="promoted-max" value="1"/></meta_attributes>
    <primitive id="p" class="ocf" provider="pacemaker" type="Dummy"/></clone></resources><constraints/></configuration><status/></cib>`);
  if (!cib.ok) throw new Error(cib.fault.what);
  return cib.value;
}

const ROWS = [
  ['cib-bootstrap-options', 'property stonith-enabled=true'],
  ['another-set', 'property stonith-enabled=true'],
  ['cib-bootstrap-options', 'set cib-bootstrap-options.stonith-enabled true'],
] as const;

void t.test('stonith-enabled=true overrides a stored fencing-enabled=false', async (t) => {
  for (const [setId, line] of ROWS) {
    const daemon = await fakeDaemon(t, cibWith(setId));
    t.equal((await crm(daemon, ['configure', 'get_property', 'stonith-enabled'])).out, 'false\n');
    await crm(daemon, ['--force', 'configure', ...line.split(' ')]);
    t.ok(clusterOption(readConfiguration(daemon.cib).configuration, 'stonith-enabled'), line);
    t.equal((await crm(daemon, ['configure', 'get_property', 'fencing-enabled'])).out, 'true\n');
  }
});

void t.test('crm resource meta treats master-max and promoted-max as one', async (t) => {
  const daemon = await fakeDaemon(t, cibWith('s'));
  const meta = (line: string) =>
    crm(daemon, ['--force', 'resource', 'meta', 'c', ...line.split(' ')]);
  await meta('set master-max 2');
  t.equal((await meta('show promoted-max')).out, '2\n');
  await meta('delete promoted-max');
  t.equal((await meta('show master-max')).code, 105);
});

void t.test('conflicting values under two names are reported', (t) => {
  const cib = cibWith('s', '<nvpair id="o2" name="stonith-enabled" value="true"/>');
  t.match(
    verifyConfiguration(cib).map(describeCibFault).join(),
    /conflicts with fencing-enabled=false/,
  );
  t.end();
});

void t.test('a property that another set overrides is reported', async (t) => {
  const daemon = await fakeDaemon(t, cibWith('cib-bootstrap-options'));
  await crm(daemon, ['--force', 'configure', 'property', '$id=other', 'fencing-enabled=true']);
  t.match(
    verifyConfiguration(daemon.cib).map(describeCibFault).join(),
    /also set to false in cib-bootstrap-options/,
  );
});

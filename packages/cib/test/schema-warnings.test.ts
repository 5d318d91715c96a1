/** An attribute of the root or of an operation that Pacemaker's schema rejects is reported. */
import { assert } from '@holdfast/base';
import { parseXml, verifyCibSchema } from '@holdfast/cib';
import t from 'tap';

const cib = parseXml(`<cib admin_epochs="1" epoch="1" lineage="1" id="a" crm-debug-origin="x">
  <configuration><crm_config/><nodes/><constraints/><resources>
  <primitive id="web" class="ocf" provider="heartbeat" type="Dummy"><operations>
    <op id="web-monitor" name="monitor" interval="10s" timeout="20s" on-fial="stop"/>
  </operations></primitive></resources></configuration></cib>`);
assert(cib.ok, 'the CIB is well-formed');
const warnings = verifyCibSchema(cib.value);
t.same(
  warnings.map(({ attribute }) => attribute),
  ['admin_epochs', 'id', 'on-fial'],
);
t.match(warnings[0]?.what, 'did you mean admin_epoch?');

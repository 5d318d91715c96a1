import { fail, ok } from '@holdfast/base';
import { readCib } from '@holdfast/cib';
import t from 'tap';
import { apiSizeRefusal } from '#src/api/access/access.js';
import { PrivateParameters } from '#src/api/access/private-parameters.js';

const read =
  readCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>
<primitive id="shop" class="ocf" provider="test" type="shop"><instance_attributes id="i">
<nvpair id="i1" name="pin" value="4711"/><nvpair id="i2" name="port" value="80"/></instance_attributes></primitive>
</resources><constraints/></configuration><status/></cib>`);
if (!read.ok) throw new Error('the CIB is not valid XML');
const { root } = read.value;

void t.test(
  'all parameters are private until the metadata is loaded, which happens once',
  async (t) => {
    const agents = { isLoaded: false, calls: 0 };
    const xml =
      '<resource-agent><parameters><parameter name="pin" private="1"/></parameters></resource-agent>';
    const parameters = new PrivateParameters({
      queryMetadata: () => {
        agents.calls += 1;
        return Promise.resolve(agents.isLoaded ? ok(xml) : fail('timed out'));
      },
    });
    await parameters.load(root);
    t.same(parameters.namesIn(root), ['pin', 'port']);
    agents.isLoaded = true;
    await Promise.all([parameters.load(root), parameters.load(root)]);
    await parameters.load(root);
    t.same(parameters.namesIn(root), ['pin']);
    t.equal(agents.calls, 2);
  },
);

void t.test('a huge request from a restricted user is refused before it is parsed', (t) => {
  const params = { xml: 'x'.repeat(2_000_000) };
  t.match(apiSizeRefusal({ kind: 'rules', permissions: [] }, root, params), { code: 'invalid' });
  t.equal(apiSizeRefusal({ kind: 'full' }, root, params), undefined);
  t.end();
});

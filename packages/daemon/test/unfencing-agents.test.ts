import { eventually } from '@holdfast/base/test/eventually.js';
import { readCib } from '@holdfast/cib';
import type { NodeInput } from '@holdfast/node';
import t from 'tap';
import { UnfencingAgents } from '#src/node/unfencing-agents.js';

const CIB = `<cib><configuration><resources>
<primitive id="disk" class="stonith" type="fence_scsi"/>
</resources></configuration></cib>`;
const METADATA =
  '<resource-agent><actions><action name="on" automatic="1"/></actions></resource-agent>';

void t.test('metadata that could not be read is read again', async (t) => {
  const responses = [undefined, METADATA];
  const found: NodeInput[] = [];
  const agents = new UnfencingAgents(
    { metadata: () => Promise.resolve(responses.shift()), isLoading: () => false },
    (input) => found.push(input),
    1,
  );
  const cib = readCib(CIB);
  if (cib.ok) agents.update(cib.value.cib.configuration);
  await eventually('the agent is reported', () => found.length > 0);
  t.same(found, [{ kind: 'unfencing-agents', agents: ['fence_scsi'] }]);
});

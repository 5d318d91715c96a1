/**
 * Tests that the scheduler thread receives the same CIB as the daemon has, although only the changed parts are sent.
 */
import { type Cib, readCib } from '@holdfast/cib';
import t from 'tap';
import { SchedulerCibPacker, SchedulerCibUnpacker } from '#src/scheduler/cib-transfer.js';

function cibOf(resources: readonly string[], histories: readonly (readonly string[])[]): Cib {
  const primitives = resources.map(
    (id) => `<primitive id="${id}" class="ocf" provider="p" type="D"/>`,
  );
  const states = histories.map((ids, index) => {
    const entries = ids.map(
      (id) =>
        `<lrm_resource id="${id}" class="ocf" provider="p" type="D"><lrm_rsc_op id="${id}_start_0" operation="start" rc-code="0"/></lrm_resource>`,
    );
    return `<node_state id="${index}" uname="n${index}"><lrm id="${index}"><lrm_resources>${entries.join('')}</lrm_resources></lrm></node_state>`;
  });
  const read = readCib(
    `<cib><configuration><crm_config/><nodes/><resources>${primitives.join('')}</resources><constraints/></configuration><status>${states.join('')}</status></cib>`,
  );
  if (!read.ok) throw new Error('no CIB');
  return read.value.cib;
}

void t.test('every CIB is reconstructed completely, and only new parts are sent', (t) => {
  const packer = new SchedulerCibPacker();
  const unpacker = new SchedulerCibUnpacker();
  const first = cibOf(['a', 'b', 'c'], [['a', 'b'], [], ['c']]);
  const other = cibOf(['x', 'b'], [['x']]);
  const [a, b, c] = first.configuration.resources;
  const [x] = other.configuration.resources;
  if (!a || !b || !c || !x) throw new Error('resources are missing');
  const withResources = (resources: Cib['configuration']['resources']): Cib => ({
    ...first,
    configuration: { ...first.configuration, resources },
  });
  const [node, ...nodes] = first.status.nodes;
  if (!node) throw new Error('nodes are missing');
  const history = [...node.history].reverse();
  const rows: readonly (readonly [string, Cib, number])[] = [
    ['the first', first, 6],
    ['the same again', first, 0],
    ['another order', withResources([c, a, b]), 0],
    ['one is new', withResources([c, x, b]), 1],
    ['it comes back', first, 1],
    [
      'a node has done something',
      { ...first, status: { ...first.status, nodes: [{ ...node, history }, ...nodes] } },
      0,
    ],
    ['another cluster', other, 3],
    ['nothing', cibOf([], []), 0],
    ['all again', first, 6],
  ];
  for (const [what, cib, newParts] of rows) {
    const packed = structuredClone(packer.pack(cib));
    t.equal(packed.parts.filter((part) => typeof part !== 'number').length, newParts, what);
    t.same(unpacker.unpack(packed), cib, what);
  }
  t.end();
});

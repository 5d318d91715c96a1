/** Node attributes as agents set and query them: rows 54 to 66. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '@holdfast/base/test/eventually.js';
import type { Row } from '../row.ts';
import { type OneNode, withNode } from './node.ts';
import { callTool, type ToolEnd } from './tools.ts';

const NODES = 'packages/node/transient-attributes';

export const ROWS: readonly Row[] = [
  { number: 54, name: 'an attribute is set and read', run: () => withNode(setAndRead) },
  { number: 55, name: 'an attribute does not exist', run: () => withNode(absent) },
  { number: 56, name: 'attributes are incremented', run: () => withNode(counting) },
  {
    number: 57,
    name: 'a promotion score is available under both names',
    run: () => withNode(promotion),
  },
  { number: 58, name: 'a promotion score without a resource', run: () => withNode(nobody) },
  { number: 59, name: 'dampened changes are merged', run: () => withNode(dampened) },
  {
    number: 60,
    name: 'a private attribute is known to every node but not stored in the CIB',
    carriedBy: [[NODES, 'a private value can be queried on any node, but is not in the CIB']],
  },
  { number: 61, name: 'an attribute is deleted', run: () => withNode(deleted) },
  {
    number: 62,
    name: 'an attribute is set for another node',
    carriedBy: [[NODES, 'a private value can be queried on any node, but is not in the CIB']],
  },
  {
    number: 63,
    name: 'names are case-insensitive',
    carriedBy: [['packages/attributes/attributes', 'only effective changes are reported']],
  },
  {
    number: 64,
    name: 'the node that writes the attributes leaves',
    carriedBy: [[NODES, 'a new DC restarts the dampening delay and keeps the pending values']],
  },
  {
    number: 65,
    name: 'attributes are removed when their node leaves',
    carriedBy: [
      [NODES, 'values are removed when their node leaves, and cannot be set for an unseen node'],
    ],
  },
  {
    number: 66,
    name: "a rejoining node's own attributes take precedence",
    carriedBy: [[NODES, 'merging partitions keep the values of their own nodes']],
  },
];

/** Asserts that the tool succeeded, and returns its output. */
function told({ code, stdout, stderr }: ToolEnd): string {
  assert.deepEqual([code, stderr], [0, '']);
  return stdout;
}

async function setAndRead({ root }: OneNode): Promise<void> {
  const ask = 'crm_attribute -l reboot -n colour -G';
  assert.equal(told(await callTool(root, 'crm_attribute -l reboot -n colour -v red')), '');
  assert.equal(told(await callTool(root, ask)), 'scope=status  name=colour value=red\n');
}

async function absent({ root }: OneNode): Promise<void> {
  const ask = 'crm_attribute -l reboot -n nothing -G';
  const { code, stderr } = await callTool(root, ask);
  const words = 'crm_attribute: Error performing operation: No such device or address\n';
  assert.deepEqual([code, stderr], [105, words]);
  assert.match(told(await callTool(root, `${ask} -d x`)), /value=x\n$/);
  assert.equal(told(await callTool(root, `${ask} -q -d x`)), 'x\n');
}

async function counting({ root }: OneNode): Promise<void> {
  const set = async (value: string): Promise<string> => {
    told(await callTool(root, `attrd_updater -n tries -U ${value}`));
    return told(await callTool(root, 'attrd_updater -n tries -Q'));
  };
  for (const [value, expected] of [
    ['7', '7'],
    ['value++', '8'],
    ['value+=10', '18'],
  ] as const)
    assert.equal(await set(value), `name="tries" host="haone" value="${expected}"\n`);
}

async function promotion({ root }: OneNode): Promise<void> {
  const agent = { OCF_RESOURCE_INSTANCE: 'crown' };
  const ask = 'attrd_updater -n master-crown -Q';
  told(await callTool(root, 'crm_attribute --promotion -v 5', agent));
  assert.match(told(await callTool(root, ask)), /value="5"/);
  told(await callTool(root, 'crm_master -l reboot -v 6', agent));
  assert.match(told(await callTool(root, ask)), /value="6"/);
}

async function nobody({ root }: OneNode): Promise<void> {
  const { code, stderr } = await callTool(root, 'crm_attribute -p -v 5');
  assert.equal(code, 64);
  assert.match(stderr, /must be called from an OCF resource agent/);
}

/** Records every value that appears in the CIB status section, and checks that only the last update does. */
async function dampened({ root, client }: OneNode): Promise<void> {
  const seen: string[] = [];
  const look = async (): Promise<void> => {
    const cib = await client.call('cib.query', { section: 'status' });
    const value = /name="pingd" value="(\w+)"/.exec(cib.ok ? cib.value.xml : '')?.[1] ?? '';
    if (value !== seen.at(-1)) seen.push(value);
  };
  let last = 0;
  for (const value of ['100', '200', '300']) {
    last = performance.now();
    told(await callTool(root, `attrd_updater -n pingd -B ${value} -d 8s`));
    assert.match(told(await callTool(root, 'attrd_updater -n pingd -Q')), new RegExp(`"${value}"`));
    await look();
    if (value !== '300') await sleep(400);
  }
  await eventually('the value counts', async () => {
    await look();
    return seen.length > 1;
  });
  assert.deepEqual(seen, ['', '300']);
  assert.ok(performance.now() - last > 7900, 'the delay begins anew with each change');
}

async function deleted({ root, client }: OneNode): Promise<void> {
  const recorded = async (): Promise<boolean> => {
    const cib = await client.call('cib.query', { section: 'status' });
    return cib.ok && cib.value.xml.includes('name="brief"');
  };
  told(await callTool(root, 'attrd_updater -n brief -U 1'));
  assert.ok(await recorded());
  told(await callTool(root, 'attrd_updater -n brief -D'));
  assert.equal(
    told(await callTool(root, 'attrd_updater -n brief -Q')),
    'name="brief" host="haone" value=""\n',
  );
  assert.ok(!(await recorded()));
}

/** Cleanup of failures and operation history: rows 48 to 53. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import type { Row } from '../row.ts';
import { type OneNode, primitive, withNode } from './node.ts';
import { failuresOf } from './rows-failures.ts';
import { callTool } from './tools.ts';

/** The interval is long enough that the monitor runs only once per row, even on a slow host. */
const MONITOR = { name: 'monitor', interval: '300s' };

export const ROWS: readonly Row[] = [
  { number: 48, name: 'a cleanup clears failures', run: () => withNode(cleanUp) },
  { number: 49, name: 'a cleanup without failures', run: () => withNode(nothingFailed) },
  { number: 50, name: 'a refresh probes the resource again', run: () => withNode(refresh) },
  { number: 51, name: 'a cleanup of one operation', run: () => withNode(oneOperation) },
  { number: 52, name: 'a cleanup of a removed resource', run: () => withNode(removed) },
  { number: 53, name: 'the fail count is reported', run: () => withNode(failCount) },
];

async function cleanUp(node: OneNode): Promise<void> {
  const { root, configure, result, calls } = node;
  const once = `[ -e ${root}/rec/ill.well ] || exit 1`;
  const meta = { 'migration-threshold': '1' };
  await configure('ill', primitive('ill', { on_start: once }, { meta }));
  await result('ill', 'last_0', 'stop');
  const probes = calls('ill', 'monitor').length;
  writeFileSync(`${root}/rec/ill.well`, '');
  const { code, stdout, stderr } = await callTool(root, 'crm_resource --cleanup -r ill');
  assert.deepEqual([code, stderr], [0, '']);
  assert.equal(
    stdout,
    'Cleaned up ill on haone\nWaiting for 1 reply from the controller\n... got reply (done)\n',
  );
  assert.deepEqual(await failuresOf(node, 'ill'), {});
  assert.ok(calls('ill', 'monitor').length > probes, 'it was looked for before the answer');
}

async function nothingFailed(node: OneNode): Promise<void> {
  const { root, configure, result, calls, history } = node;
  await configure('fit', primitive('fit', {}, { ops: [[MONITOR]] }));
  await result('fit', 'monitor_300000');
  const before = await history('fit');
  const { code, stdout } = await callTool(root, 'crm_resource -C -r fit');
  assert.deepEqual([code, stdout], [0, 'Cleaned up fit on haone\n']);
  assert.deepEqual(await history('fit'), before);
  assert.equal(calls('fit', 'monitor').length, 2, 'a probe and the first of its monitors');
}

async function refresh({ root, configure, result, calls }: OneNode): Promise<void> {
  await configure('fresh', primitive('fresh', {}, { ops: [[MONITOR]] }));
  const first = await result('fresh', 'monitor_300000');
  const { code, stdout } = await callTool(root, 'crm_resource --refresh -r fresh');
  assert.equal(code, 0);
  assert.match(stdout, /^Cleaned up fresh on haone\n/);
  assert.equal((await result('fresh', 'last_0', 'monitor'))['rc-code'], '0');
  const again = await result('fresh', 'monitor_300000');
  assert.notEqual(again['call-id'], first['call-id']);
  assert.deepEqual(
    calls('fresh').map(({ action }) => action),
    ['monitor', 'start', 'monitor', 'monitor', 'monitor'],
  );
}

async function oneOperation(node: OneNode): Promise<void> {
  const { root, configure, result } = node;
  const ops = [[MONITOR]] as const;
  await configure('both', primitive('both', {}, { ops, meta: { 'is-managed': 'false' } }));
  await result('both', 'last_0');
  for (const operation of ['monitor_300000', 'start_0'])
    for (const name of ['fail-count', 'last-failure'])
      await callTool(root, `attrd_updater -n ${name}-both#${operation} -U 3`);
  assert.equal(Object.keys(await failuresOf(node, 'both')).length, 4);
  const { code, stderr } = await callTool(root, 'crm_resource -C -r both -n monitor -I 300s');
  assert.deepEqual([code, stderr], [0, '']);
  const left = await failuresOf(node, 'both');
  assert.deepEqual(left, { 'fail-count#start_0': '3', 'last-failure#start_0': '3' });
}

async function removed({ configure, result, history, calls }: OneNode): Promise<void> {
  await configure('gone', primitive('gone'));
  await result('gone', 'last_0', 'start');
  await configure('gone', '');
  await eventuallyValue(
    'the resource is stopped',
    () => calls('gone', 'stop'),
    (seen) => seen.length === 1,
  );
  await eventuallyValue(
    'the history of the resource is empty',
    () => history('gone'),
    (seen) => seen.length === 0,
  );
}

async function failCount({ root, configure, result }: OneNode): Promise<void> {
  await configure('often', primitive('often'));
  await result('often', 'last_0', 'start');
  await callTool(root, 'attrd_updater -n fail-count-often#monitor_10000 -U 3');
  await callTool(root, 'attrd_updater -n fail-count-often#start_0 -U 2');
  const ask = 'crm_failcount -r often -N haone -G';
  assert.equal((await callTool(root, ask)).stdout, 'scope=status  name=fail-count-often value=5\n');
  assert.equal((await callTool(root, `${ask} -q`)).stdout, '5\n');
}

/** The consequences of failures and how they are counted: rows 39 to 47. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import type { Row } from '../row.ts';
import { type OneNode, primitive, withNode, withOwnNode } from './node.ts';
import { callTool } from './tools.ts';

const MONITOR = { name: 'monitor', interval: '10s' };
/** Prevents a retry after the first failure, so that the fail count stays constant. */
const ONCE = { 'migration-threshold': '1' };
/** Makes the first recurring monitor fail, while probes report the real state. */
const FAILS = { on_monitor: '[ -z "$OCF_RESKEY_CRM_meta_interval" ] || exit 1' };

export const ROWS: readonly Row[] = [
  { number: 39, name: 'a monitor fails', run: () => withNode(failedMonitor) },
  {
    number: 40,
    name: 'a start fails, with and without start-failure-is-fatal',
    run: () => withOwnNode(failedStart),
  },
  { number: 41, name: 'a stop fails', run: () => withNode(failedStop) },
  { number: 42, name: 'a promotion fails', run: () => withNode(failedPromote) },
  { number: 43, name: 'a probe finds the resource running', run: () => withNode(foundRunning) },
  { number: 44, name: 'a degraded service counts as running', run: () => withNode(degraded) },
  { number: 45, name: 'a failure is ignored', run: () => withNode(ignored) },
  { number: 46, name: 'a failure is injected on request', run: () => withNode(onDemand) },
  { number: 47, name: 'a failure is counted once', run: () => withNode(countedOnce) },
];

type Attributes = Readonly<Record<string, string>>;

/**
 * Returns the failure attributes of a resource, with keys such as `fail-count#monitor_10000` and
 * `last-failure#monitor_10000`.
 */
export async function failuresOf({ client }: OneNode, id: string): Promise<Attributes> {
  const answer = await client.call('attribute.query', {});
  if (!answer.ok) throw new Error(answer.fault.message);
  const pattern = new RegExp(`^(fail-count|last-failure)-${id}#`);
  const found = answer.value.attributes.flatMap(({ name, values: { haone } }) =>
    pattern.test(name) && haone !== undefined ? [[name.replace(`-${id}#`, '#'), haone]] : [],
  );
  return Object.fromEntries(found) as Attributes;
}

async function failureCounted(node: OneNode, id: string, operation: string): Promise<string> {
  const name = `fail-count#${operation}`;
  await eventually(
    `a failure of ${id} is counted`,
    async () => name in (await failuresOf(node, id)),
  );
  const found = await failuresOf(node, id);
  assert.match(found[`last-failure#${operation}`] ?? '', /^\d{10}$/, 'with its time');
  assert.equal(Object.keys(found).length, 2);
  return found[name] ?? '';
}

async function failedMonitor(node: OneNode): Promise<void> {
  const { configure, result, history, root, calls } = node;
  const sick = join(root, 'rec', 'sick.now');
  const parameters = { on_monitor: `[ ! -e ${sick} ] || exit 1` };
  const ops = [[{ name: 'monitor', interval: '500ms' }]] as const;
  await configure('sick', primitive('sick', parameters, { ops, meta: ONCE }));
  const good = await result('sick', 'monitor_500');
  writeFileSync(sick, '');
  const failure = await result('sick', 'last_failure_0');
  assert.equal(failure['operation_key'], 'sick_monitor_500');
  assert.equal(await failureCounted(node, 'sick', 'monitor_500'), '1');
  await eventuallyValue(
    'the resource is stopped',
    () => calls('sick', 'stop'),
    (seen) => seen.length === 1,
  );
  const now = (await history('sick')).find(({ id }) => id === 'sick_monitor_500');
  assert.deepEqual(now, good, 'the success is on record as before');
}

async function failedStart(node: OneNode): Promise<void> {
  const { configure, result, root } = node;
  const parameters = { on_start: 'exit 1' };
  await configure('hard', primitive('hard', parameters, { meta: ONCE }));
  await result('hard', 'last_failure_0', 'start');
  assert.equal(await failureCounted(node, 'hard', 'start_0'), '1');
  const fatal = await callTool(root, 'crm_attribute -n start-failure-is-fatal -v true');
  assert.equal(fatal.code, 0, fatal.stderr);
  await configure('fatal', primitive('fatal', parameters));
  await result('fatal', 'last_failure_0', 'start');
  assert.equal(await failureCounted(node, 'fatal', 'start_0'), 'INFINITY');
}

async function failedStop(node: OneNode): Promise<void> {
  const { configure, result, calls } = node;
  const parameters = { on_stop: 'exit 1' };
  await configure('stuck', primitive('stuck', parameters));
  await result('stuck', 'last_0', 'start');
  await configure('stuck', primitive('stuck', parameters, { meta: { 'target-role': 'Stopped' } }));
  await result('stuck', 'last_failure_0', 'stop');
  assert.equal(await failureCounted(node, 'stuck', 'stop_0'), 'INFINITY');
  await configure('stuck', primitive('stuck', parameters));
  // Wait until a later change has been carried out completely, to show that this resource was not touched.
  await configure('after', primitive('after'));
  await result('after', 'last_0', 'start');
  assert.deepEqual(
    calls('stuck').map(({ action }) => action),
    ['monitor', 'start', 'stop'],
  );
}

async function failedPromote(node: OneNode): Promise<void> {
  const parameters = {
    on_start: '$HA_SBIN_DIR/crm_attribute --promotion -v 5',
    on_promote: 'exit 1',
  };
  const meta = '<nvpair id="kings-p" name="promotable" value="true"/>';
  const inside = primitive('king', parameters, { meta: ONCE });
  await node.configure(
    'king',
    `<clone id="kings"><meta_attributes id="kings-m">${meta}</meta_attributes>${inside}</clone>`,
  );
  assert.equal(await failureCounted(node, 'king', 'promote_0'), '1');
}

async function foundRunning(node: OneNode): Promise<void> {
  const { configure, result, root, calls, history } = node;
  writeFileSync(join(root, 'rec', 'there'), '');
  await configure('there', primitive('there'));
  const found = await result('there', 'last_0', 'monitor');
  const failure = await result('there', 'last_failure_0');
  assert.deepEqual({ ...failure, id: found['id'] }, found);
  assert.equal(found['rc-code'], '0');
  await configure('after-there', primitive('after-there'));
  await result('after-there', 'last_0', 'start');
  assert.deepEqual(await failuresOf(node, 'there'), {});
  assert.equal((await history('there')).length, 2);
  assert.equal(calls('there', 'start').length, 0, 'it runs already');
}

async function degraded(node: OneNode): Promise<void> {
  const { configure, result, root, calls } = node;
  const parameters = { on_monitor: '[ -z "$OCF_RESKEY_CRM_meta_interval" ] || exit 190' };
  await configure('tired', primitive('tired', parameters, { ops: [[MONITOR]] }));
  assert.equal((await result('tired', 'monitor_10000'))['rc-code'], '190');
  await configure('after-tired', primitive('after-tired'));
  await result('after-tired', 'last_0', 'start');
  assert.deepEqual(await failuresOf(node, 'tired'), {});
  assert.equal(calls('tired', 'stop').length, 0);
  const { stdout } = await callTool(root, 'crm_mon -1');
  assert.match(stdout, /tired\s.*Started haone/);
}

async function ignored(node: OneNode): Promise<void> {
  const { configure, result, calls } = node;
  const ops = [[{ ...MONITOR, 'on-fail': 'ignore' }]] as const;
  await configure('noisy', primitive('noisy', FAILS, { ops }));
  await result('noisy', 'last_failure_0');
  await configure('after-noisy', primitive('after-noisy'));
  await result('after-noisy', 'last_0', 'start');
  assert.equal(await failureCounted(node, 'noisy', 'monitor_10000'), '1');
  assert.equal(calls('noisy', 'stop').length, 0);
}

async function onDemand(node: OneNode): Promise<void> {
  const { configure, result, root, calls } = node;
  await configure('victim', primitive('victim', { p1: 'one' }, { ops: [[MONITOR]] }));
  await result('victim', 'monitor_10000');
  const { code, stderr } = await callTool(root, 'crm_resource --fail -r victim -N haone');
  assert.equal(code, 0, stderr);
  const failure = await result('victim', 'last_failure_0');
  assert.equal(failure['exit-reason'], 'Simulated failure');
  assert.equal(await failureCounted(node, 'victim', 'asyncmon_0'), '1');
  await eventuallyValue(
    'the resource is restarted',
    () => calls('victim', 'start'),
    (seen) => seen.length === 2,
  );
  assert.equal(calls('victim', 'stop').length, 1);
  const check = await callTool(root, 'crm_resource -r victim --force-check');
  const words = 'Operation force-check for victim (ocf:test:rec) returned 0 (ok)\n';
  assert.deepEqual(check, { code: 0, stdout: words, stderr: '' });
  assert.equal(calls('victim', 'monitor').at(-1)?.env['OCF_RESKEY_p1'], 'one');
}

/** Checks that a failure is counted once although it is recorded in two history entries. */
async function countedOnce(node: OneNode): Promise<void> {
  const { configure, result, history } = node;
  await configure('twice', primitive('twice', { on_start: 'exit 1' }, { meta: ONCE }));
  await result('twice', 'last_failure_0', 'start');
  await configure('after-twice', primitive('after-twice'));
  await result('after-twice', 'last_0', 'start');
  assert.equal(await failureCounted(node, 'twice', 'start_0'), '1');
  assert.equal((await history('twice')).length, 2);
}

/** Recurring, delayed, canceled and pending operations: rows 28 to 38. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import type { Row } from '../row.ts';
import { type HistoryRecord, type OneNode, primitive, withNode, withOwnNode } from './node.ts';

const EXECUTOR = 'packages/executor/executor';
const MONITOR = { name: 'monitor', interval: '10s' };

export const ROWS: readonly Row[] = [
  {
    number: 28,
    name: 'a monitor starts one interval after the previous one finished',
    carriedBy: [[EXECUTOR, 'a recurring monitor is due one interval after it finishes']],
  },
  {
    number: 29,
    name: 'an unchanged result is reported once',
    carriedBy: [
      [EXECUTOR, 'a recurring monitor is reported when rc or status changes, and only then'],
    ],
  },
  { number: 30, name: 'a changed result is recorded', run: () => withNode(changes) },
  { number: 31, name: 'a late monitor delays nothing', run: () => withOwnNode(lateMonitor) },
  {
    number: 32,
    name: 'a stop cancels an operation that waits for its start-delay',
    carriedBy: [[EXECUTOR, 'a start delay blocks the queue once, and a stop cancels it']],
  },
  {
    number: 33,
    name: 'a stop terminates a running monitor',
    carriedBy: [[EXECUTOR, 'a stop kills the running monitor and starts only after it has exited']],
  },
  {
    number: 34,
    name: 'a monitor that is requested twice runs once',
    carriedBy: [[EXECUTOR, 'resending a recurring operation replaces the previous one']],
  },
  { number: 35, name: 'a monitor is removed from the configuration', run: () => withNode(removed) },
  {
    number: 36,
    name: 'the failure of a removed monitor remains recorded',
    run: () => withOwnNode(removedAfterFailure),
  },
  { number: 37, name: 'a pending operation is recorded', run: () => withNode(underWay) },
  {
    number: 38,
    name: 'a pending operation is not recorded with record-pending=false',
    run: () => withNode(notRecorded),
  },
];

/** The resource is unmanaged so that a failure triggers no recovery. */
async function changes(node: OneNode): Promise<void> {
  const { root, configure, result, history, calls } = node;
  const file = join(root, 'rec', 'seesaw');
  const tell = (code: number): void => {
    writeFileSync(`${file}.code`, `${code}\n`);
  };
  writeFileSync(file, '');
  tell(0);
  const parameters = { on_monitor: `exit $(cat ${file}.code)` };
  const ops = [[{ name: 'monitor', interval: '200ms' }]] as const;
  await configure('seesaw', primitive('seesaw', parameters, { ops, meta: { 'is-managed': '0' } }));
  const good = await result('seesaw', 'monitor_200');
  tell(1);
  const bad = await failedMonitor(node, 'seesaw');
  const seen = calls('seesaw').length;
  await eventuallyValue(
    'it failed more often',
    () => calls('seesaw'),
    (all) => all.length > seen + 5,
  );
  const again = (await history('seesaw')).find(({ id }) => id === 'seesaw_last_failure_0');
  assert.deepEqual(again, bad, 'the same failure is no news');
  tell(0);
  await eventually('the resource has recovered', async () => {
    const now = await result('seesaw', 'monitor_200');
    return now['last-rc-change'] !== good['last-rc-change'] || now;
  });
  const last = await result('seesaw', 'monitor_200');
  assert.ok(Number(last['last-rc-change']) >= Number(bad['last-rc-change']));
}

/**
 * Waits for a failure of the recurring monitor. The same history entry initially holds the probe that found the
 * resource running.
 */
async function failedMonitor({ history }: OneNode, id: string): Promise<HistoryRecord> {
  let found: HistoryRecord | undefined;
  await eventually(`the monitor of ${id} has failed`, async () => {
    found = (await history(id)).find((each) => each['id'] === `${id}_last_failure_0`);
    return found !== undefined && found['interval'] !== '0';
  });
  return found ?? {};
}

async function isIdle({ client }: OneNode): Promise<boolean> {
  const status = await client.call('cluster.status', {});
  return status.ok && status.value.controller === 'idle';
}

async function lateMonitor(node: OneNode): Promise<void> {
  const op = { ...MONITOR, 'start-delay': '6min' };
  await node.configure('late', primitive('late', {}, { ops: [[op]] }));
  await node.result('late', 'last_0', 'start');
  await eventually('the transition is complete', () => isIdle(node));
}

async function removed({ configure, result, history }: OneNode): Promise<void> {
  await configure('less', primitive('less', {}, { ops: [[MONITOR]] }));
  await result('less', 'monitor_10000');
  await configure('less', primitive('less'));
  await eventually('its monitor has left the record', async () => {
    const entries = await history('less');
    return !entries.some(({ id }) => id === 'less_monitor_10000') || entries;
  });
}

async function removedAfterFailure(node: OneNode): Promise<void> {
  const { root, configure, result, history } = node;
  writeFileSync(join(root, 'rec', 'worse'), '');
  const parameters = { on_monitor: '[ -z "$OCF_RESKEY_CRM_meta_interval" ] || exit 1' };
  const meta = { 'is-managed': 'false' };
  await configure('worse', primitive('worse', parameters, { ops: [[MONITOR]], meta }));
  await failedMonitor(node, 'worse');
  await eventually('the failure was looked at', () => isIdle(node));
  await configure('worse', primitive('worse', parameters, { meta }));
  const seen = node.log().length;
  await configure('next', primitive('next'));
  await result('next', 'last_0', 'start');
  await eventually('the transition is complete', () => isIdle(node));
  assert.doesNotMatch(node.log().slice(seen), /"level":"error"/);
  const ids = (await history('worse')).map(({ id }) => id);
  assert.ok(ids.includes('worse_last_failure_0'));
}

async function underWay({ configure, result, history }: OneNode): Promise<void> {
  await configure('slow', primitive('slow', { on_start: 'sleep 1' }));
  await seenUnderWay(history, 'slow');
  const done = await result('slow', 'last_0', 'start');
  assert.equal(done['op-status'], '0');
}

async function seenUnderWay(history: OneNode['history'], id: string): Promise<void> {
  await eventually(`the start of ${id} is recorded while it runs`, async () => {
    const entry = (await history(id)).find((each) => each['id'] === `${id}_last_0`);
    if (entry?.['operation'] !== 'start') return false;
    const { 'rc-code': rc, 'op-status': status, 'call-id': call } = entry;
    assert.deepEqual([rc, status, call], ['193', '-1', '-1']);
    return true;
  });
}

async function notRecorded({ configure, calls, history, result }: OneNode): Promise<void> {
  const op = { name: 'start', 'record-pending': 'false' };
  await configure('quiet', primitive('quiet', { on_start: 'sleep 2' }, { ops: [[op]] }));
  await eventuallyValue(
    'quiet is being started',
    () => calls('quiet', 'start'),
    (seen) => seen.length > 0,
  );
  const shown = (await history('quiet')).map(({ operation }) => operation);
  assert.deepEqual(shown, ['monitor'], 'only the probe is on record');
  await result('quiet', 'last_0', 'start');
}

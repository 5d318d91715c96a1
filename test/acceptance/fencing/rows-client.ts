/** The Holdfast client against a cluster of real daemons: rows 35 and 36. */
import assert from 'node:assert/strict';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import type { Client, FenceRecord } from '@holdfast/ipc';
import { type Pair, withPair } from './pair.ts';
import type { Row } from '../row.ts';

export const CLIENT: readonly Row[] = [
  {
    number: 35,
    name: 'a client registers a device, queries it, fences a node and is notified',
    run: () => withPair(oneByOne),
  },
  {
    number: 36,
    name: 'the same requests succeed when sent concurrently',
    run: () => withPair(atOnce),
  },
];

/** Adds a fence device for hatwo whose actions take one second. */
async function register({ clients: [client] }: Pair): Promise<void> {
  const pairs = Object.entries({
    id: 'kill',
    pcmk_host_list: 'hatwo',
    work: '1',
    discharge_time: '0',
  }).map(([name, value]) => `<nvpair id="kill-${name}" name="${name}" value="${value}"/>`);
  const device = `<primitive id="kill" class="stonith" type="fence_dummy"><instance_attributes id="kill-i">${pairs.join('')}</instance_attributes></primitive>`;
  // Retry on a stale version, because a newly formed cluster concurrently adds its nodes to the configuration.
  for (let attempt = 1; ; attempt += 1) {
    const read = await client.call('cib.query', {});
    assert.ok(read.ok);
    const xml = read.value.xml.replace(
      /<resources\/>|<resources>\s*<\/resources>/,
      `<resources>${device}</resources>`,
    );
    const change = { base: read.value.version, xml, user: 'test' };
    const receipt = await client.call('cib.replace', change);
    if (receipt.ok) return;
    assert.ok(receipt.fault.code === 'stale' && attempt < 5, receipt.fault.message);
  }
}

async function lastFence(client: Client): Promise<FenceRecord | undefined> {
  const history = await client.call('fence.history', {});
  return history.ok ? history.value.entries.at(-1) : undefined;
}

const OFF = { node: 'hatwo', action: 'off', user: 'test' } as const;

async function oneByOne(pair: Pair): Promise<void> {
  const [client, other] = pair.clients;
  await register(pair);
  const status = await client.call('fence.status', {});
  const target = status.ok ? status.value.targets.find(({ node }) => node === 'hatwo') : undefined;
  assert.deepEqual(target?.levels, [['kill']]);
  const fenced = client.call('fence.request', OFF, 30_000);
  await eventuallyValue(
    'the other one hears of it',
    async () => (await lastFence(other))?.state,
    (seen) => seen === 'pending',
  );
  const answer = await fenced;
  assert.match(answer.ok ? answer.value.outcome : '', /^hatwo confirmed off in/);
  assert.equal((await lastFence(client))?.state, 'done');
  const ghost = await client.call('fence.request', { ...OFF, node: 'ghost' });
  assert.equal(ghost.ok ? '' : ghost.fault.code, 'unknown-node');
}

async function atOnce(pair: Pair): Promise<void> {
  const [client] = pair.clients;
  await register(pair);
  const order: string[] = [];
  const note = async (name: string, call: Promise<{ readonly ok: boolean }>): Promise<void> => {
    assert.ok((await call).ok, name);
    order.push(name);
  };
  await Promise.all([
    note('first', client.call('fence.request', OFF, 30_000)),
    note('second', client.call('fence.request', OFF, 30_000)),
    note('history', client.call('fence.history', {})),
    note('status', client.call('cluster.status', {})),
  ]);
  assert.deepEqual(order.slice(0, 2).sort(), ['history', 'status'], 'a fence holds nobody up');
  assert.deepEqual(order.slice(2).sort(), ['first', 'second']);
}

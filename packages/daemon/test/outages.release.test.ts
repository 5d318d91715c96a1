/** Tests the record of two real daemons that have no alert. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { wallClockNow } from '@holdfast/base';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import type { Methods } from '@holdfast/ipc';
import t from 'tap';
import { ocfScript, startDaemonPair } from './support/pair.ts';

void t.test('the record survives a failover, a damaged file and a blackout', async (t) => {
  const { cluster, configure, waitFor, install } = await startDaemonPair(t);
  const call = async <Name extends 'cluster.outages' | 'cluster.services'>(
    node: string,
    method: Name,
    params: Methods[Name]['params'],
  ) => {
    const client = await cluster.node(node).connect();
    const result = await client.call(method, params);
    client.close();
    return result.ok ? result.value : undefined;
  };
  const recordOn = async (node: string) => (await call(node, 'cluster.outages', {}))?.records[0];
  const service = async () => (await call('haone', 'cluster.services', {}))?.services[0];
  install('usr/lib/ocf/resource.d/t/app', ocfScript({ start: 'sleep 3' }));
  await configure('primitive app ocf:t:app op monitor interval=1s meta resource-stickiness=100');
  await eventuallyValue('the first start', service, (each) => each?.state === 'starting');
  const served = await eventuallyValue('app serves', service, (each) => each?.state === 'serving');
  for (const { name } of cluster.nodes) {
    // A busy daemon starts its record seconds after its peer. That time is unknown until the peer has reported it.
    const first = await eventuallyValue(
      `${name} has a record without a gap`,
      () => recordOn(name),
      (each) => each?.outages.length === 0,
    );
    t.has(first, { service: 'app', count: 0, unknownMs: 0 });
  }

  const lost = cluster.node(served?.nodes[0] ?? '');
  const survivor = lost.name === 'haone' ? 'hatwo' : 'haone';
  const lostAtMs = wallClockNow();
  await lost.stop('SIGKILL');
  const record = await eventuallyValue(
    'the outage ends',
    () => recordOn(survivor),
    (each) => typeof each?.outages[0]?.endedAtMs === 'number',
  );
  t.has(record, { count: 1, unknownMs: 0 });
  const errorMs = (record?.outages[0]?.beganAtMs ?? 0) - lostAtMs;
  t.ok(Math.abs(errorMs) < 1500, `the outage begins ${errorMs} ms after the loss`);

  writeFileSync(join(lost.root, 'var/lib/holdfast/outages.json'), '{"seenAtMs":');
  lost.start();
  await waitFor(lost.name, 'status', /Online: \[ haone hatwo/);
  const hasOutage = async (node: string) =>
    isDeepStrictEqual((await recordOn(node))?.outages.at(-1), record?.outages[0]);
  await eventually('the peer restores the record', () => hasOutage(lost.name));

  await Promise.all(cluster.nodes.map((node) => node.stop('SIGKILL')));
  const offAtMs = wallClockNow();
  for (const node of cluster.nodes) node.start();
  await waitFor(survivor, 'status', /Online: \[ haone hatwo/, /Started/);
  const after = await eventuallyValue(
    'the blackout ends',
    () => recordOn(survivor),
    (each) => each?.outages[0]?.endedAtMs !== null,
  );
  t.ok(
    after?.outages.some(
      ({ state, beganAtMs, endedAtMs }) =>
        state === 'unknown' && beganAtMs <= offAtMs && (endedAtMs ?? 0) > offAtMs,
    ),
    JSON.stringify(after),
  );
  t.equal(after?.outages.at(-1)?.cause, record?.outages[0]?.cause);

  for (const line of ['--wait resource stop app', 'configure rename app shop'])
    t.match(await cluster.node(survivor).crm(line), { code: 0 });
  for (const { name } of cluster.nodes) {
    const renamed = await eventuallyValue(
      'the rename',
      () => recordOn(name),
      (each) => each?.service === 'shop',
    );
    t.same(renamed?.outages.at(-1), after?.outages.at(-1), `${name} keeps the record`);
  }
});

void t.test('a first start has failed as soon as its node is silent', async (t) => {
  const { cluster, configure, waitFor, install } = await startDaemonPair(t, 10_000);
  const hang = `[ "$OCF_RESKEY_CRM_meta_on_node" = hatwo ] || sleep 15`;
  install('usr/lib/ocf/resource.d/t/app', ocfScript({ start: hang }));
  await configure('primitive app ocf:t:app', 'location home app 100: haone');
  await waitFor('hatwo', 'status', /Starting haone/);
  const client = await cluster.node('hatwo').connect();
  t.teardown(() => {
    client.close();
  });
  const services = () => client.call('cluster.services', { waitMs: 0 });
  t.match(await services(), { value: { services: [{ state: 'starting' }] } });
  await cluster.node('haone').stop('SIGKILL');
  await waitFor('hatwo', 'status', /haone is silent/);
  t.match(await services(), { value: { services: [{ state: 'down' }] } });
});

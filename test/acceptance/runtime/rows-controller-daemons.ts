/** Daemon termination and its effect on services: rows 78, 79 and 97. */
import assert from 'node:assert/strict';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { PAIR } from '@holdfast/harness/cluster.js';
import { hasMembers } from '@holdfast/harness/membership.js';
import type { TestNode } from '@holdfast/harness/node.js';
import type { Row } from '../row.ts';
import { withPair } from '../fencing/pair.ts';
import { primitive } from './node.ts';
import { type RealPair, withRealPair } from './pair.ts';
import { recordedCalls } from './recording-agent.ts';

export const ROWS: readonly Row[] = [
  { number: 78, name: 'a second SIGTERM', run: () => withRealPair(secondSignal) },
  { number: 79, name: 'the DC is killed', run: () => withRealPair(killedDc, 10_000) },
  { number: 97, name: 'a running node learns that it was fenced', run: fencedAlive },
];

/**
 * The first SIGTERM begins a stop that takes a long time. The second must terminate the daemon without waiting for
 * it.
 */
async function secondSignal({ one, two, configure }: RealPair): Promise<void> {
  await configure(primitive('slow', { on_stop: 'sleep 600' }));
  const doing = (action: string): TestNode | undefined =>
    [one, two].find((node) => recordedCalls(node, 'slow').some((call) => call.action === action));
  await eventuallyValue(
    'it runs',
    () => doing('start'),
    (seen) => seen !== undefined,
  );
  const busy = doing('start') ?? one;
  busy.daemon.kill('SIGTERM');
  await eventuallyValue(
    'the stop is in progress',
    () => doing('stop'),
    (seen) => seen === busy,
  );
  assert.equal(busy.daemon.exitCode, null);
  assert.equal(await busy.stop('SIGTERM'), 0);
  assert.doesNotMatch(busy.log(), /operation-timed-out/, 'it has not waited for the stop');
}

const CHANGES = /^(start|stop|promote|demote)$/;

function changesOn({ one, two }: RealPair, ids: readonly string[]): readonly string[] {
  return [one, two].flatMap((node) =>
    ids.flatMap((id) =>
      recordedCalls(node, id)
        .filter(({ action }) => CHANGES.test(action))
        .map(({ action }) => `${id} ${action} on ${node.name}`),
    ),
  );
}

function monitorsOf(node: TestNode, id: string): number {
  return recordedCalls(node, id).filter(
    ({ env }) => env['OCF_RESKEY_CRM_meta_interval'] !== undefined,
  ).length;
}

async function killedDc(pair: RealPair): Promise<void> {
  const { one, two, configure } = pair;
  const areBothMembers = async (): Promise<boolean> =>
    hasMembers(await one.status(), PAIR) && hasMembers(await two.status(), PAIR);
  const status = await two.status();
  const dc = status?.dc === two.name ? two : pair.one;
  const other = dc === two ? pair.one : two;
  const client = await dc.client();
  const score = { name: 'master-db', node: dc.name, value: '10', user: 'test' };
  assert.ok((await client.call('attribute.update', score)).ok);
  const monitors = ['Promoted', 'Unpromoted'].map(
    (role, index) => [{ name: 'monitor', interval: `${index + 1}s`, role }] as const,
  );
  const services = Array.from({ length: 5 }, (_, index) => `s${index}`);
  const plain = services.map((id) =>
    primitive(id, {}, { ops: [[{ name: 'monitor', interval: '1s' }]] }),
  );
  const promotable =
    '<meta_attributes id="dbs-m"><nvpair id="dbs-p" name="promotable" value="true"/></meta_attributes>';
  await configure(
    `${plain.join('')}<clone id="dbs">${promotable}${primitive('db', {}, { ops: monitors })}</clone>`,
  );
  const ids = [...services, 'db'];
  await eventually(
    'everything runs',
    async () =>
      changesOn(pair, ids).includes(`db promote on ${dc.name}`) && (await areBothMembers()),
  );
  const before = changesOn(pair, ids);
  assert.equal(before.length, services.length + 3, before.join(', '));
  const here = services.filter((id) =>
    recordedCalls(dc, id).some(({ action }) => action === 'start'),
  );
  await dc.stop('SIGKILL');
  const seen = new Map([...here, 'db'].map((id) => [id, monitorsOf(dc, id)]));
  dc.start();
  await eventually('the former DC rejoins', areBothMembers);
  assert.equal((await dc.status())?.dc, other.name);
  await eventually('its monitors continue', () =>
    [...seen].every(([id, count]) => monitorsOf(dc, id) > count + 1),
  );
  assert.deepEqual(changesOn(pair, ids), before, 'nothing was stopped, started or demoted');
}

/** The fence device reports hatwo as off although it is still running. */
async function fencedAlive(): Promise<void> {
  for (const [reaction, code] of [
    ['stop', 100],
    ['panic', 101],
  ] as const) {
    await withPair(async ({ crm, cluster }) => {
      const ended = cluster.node('hatwo').stop();
      const said = await crm(
        '',
        `configure property fence-reaction=${reaction}\nconfigure primitive kill stonith:fence_dummy params pcmk_host_list=hatwo id=kill\nnode fence hatwo\n`,
      );
      assert.match(said, /exit code 0/);
      assert.equal(await ended, code);
    });
  }
}

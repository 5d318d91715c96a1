/** Tests the programs of every release, built from git, together with the current ones. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import t, { type Test } from 'tap';
import { builtRelease, missingRelease, RELEASES } from './build-release.ts';
import { ask, fenceSecond, NODES, type Pair, startNode, readPersistentState } from './pair.ts';
import {
  CHANGES,
  crm,
  journal,
  QUERIES,
  replaceDaemon,
  startRelease,
  untilIdle,
} from './release-pair.ts';

const WITHOUT_TICKETS = ['0.1.0', '0.2.0'];

/** Starts a pair in which haone runs the current daemon, and hatwo the released one. */
async function startMixedPair(t: Test, old: string): Promise<Pair> {
  const pair = await startRelease(t, old);
  await replaceDaemon(t, pair, 'haone', CHECKOUT);
  return pair;
}

async function testSharedTickets(t: Test, old: string): Promise<void> {
  const pair = await startMixedPair(t, old);
  const constraint = 'rsc_ticket shop-site site: shop loss-policy=stop';
  await crm(t, pair, old, `configure\nprimitive shop ocf:test:journal\n${constraint}\ncommit\n`);
  for (const [name, granted, action] of [
    ['haone', 'true', 'start shop'],
    ['hatwo', 'false', 'stop shop'],
  ] as const) {
    const params = { ticket: 'site', values: { granted }, user: 'root' };
    t.equal((await ask(pair, name, 'ticket.change', params)).error, undefined);
    await eventually(action, () => journal(pair).includes(action));
  }
}

/** A revocation cannot reach a daemon without tickets, so a pair with such a member must not run a ticket's resources. */
async function testRefusedTickets(t: Test, old: string): Promise<void> {
  const pair = await startRelease(t, old);
  const shop = (): readonly string[] => journal(pair).filter((line) => line.endsWith(' shop'));
  const grant = async (name: string): Promise<unknown> => {
    const params = { ticket: 'site', values: { granted: 'true' }, user: 'root' };
    return (await ask(pair, name, 'ticket.change', params)).error?.message;
  };
  const restart = async (name: string, checkout: string): Promise<void> => {
    await pair.cluster.node(name).stop('SIGTERM');
    startNode({ ...pair, checkout }, name);
    await untilIdle(pair);
  };
  await restart('haone', CHECKOUT);
  const constraint = 'rsc_ticket shop-site site: shop loss-policy=stop';
  await crm(
    t,
    pair,
    CHECKOUT,
    `configure\nprimitive shop ocf:test:journal\n${constraint}\ncommit\n`,
  );
  t.match(await grant('haone'), /older version of Holdfast; upgrade every node/);
  await untilIdle(pair);
  t.strictSame(shop(), [], 'the released DC does not start the resource');

  await restart('hatwo', CHECKOUT);
  await crm(t, pair, CHECKOUT, 'configure location shop-home shop inf: haone');
  t.equal(await grant('haone'), undefined);
  await eventually('the resource starts', () => shop().length === 1);
  await restart('hatwo', old);
  await eventually('the resource stops when a released daemon joins', () => shop().length === 2);
  await restart('hatwo', CHECKOUT);
  t.match(await crm(t, pair, CHECKOUT, 'site ticket show site'), /revoked/);
  t.strictSame(shop(), ['start shop', 'stop shop'], 'the upgrade does not restore the grant');
}

for (const release of RELEASES) {
  const { version } = release;
  const options = { skip: missingRelease(release), timeout: 900_000 };

  void t.test(`${version}: shells and a rolling upgrade`, options, async (t) => {
    const old = await builtRelease(release);
    const pair = await startRelease(t, old);
    t.comment('the current shell with the released daemon');
    for (const line of [...QUERIES, ...CHANGES]) await crm(t, pair, CHECKOUT, line);

    t.comment('upgrade, downgrade, and upgrade of both nodes');
    await replaceDaemon(t, pair, 'hatwo', CHECKOUT);
    await replaceDaemon(t, pair, 'hatwo', old);
    for (const name of NODES) await replaceDaemon(t, pair, name, CHECKOUT);

    t.comment('the released shell with the current daemon, before and after fencing');
    for (const line of [...QUERIES, ...CHANGES]) await crm(t, pair, old, line);
    await fenceSecond(pair);
    for (const line of ['status', 'quorum status', 'fence status']) await crm(t, pair, old, line);
    t.match(await crm(t, pair, old, 'fence history'), /hatwo/);
    const status: unknown = JSON.parse(await crm(t, pair, CHECKOUT, 'cluster status --json'));
    t.match(status, { lost: [{ node: 'hatwo' }], quorumSinceMs: Number, disks: Array });
  });

  void t.test(`${version}: tickets in a mixed pair`, options, async (t) => {
    const test = WITHOUT_TICKETS.includes(version) ? testRefusedTickets : testSharedTickets;
    await test(t, await builtRelease(release));
  });

  void t.test(`${version}: fencing in a mixed pair`, options, async (t) => {
    const pair = await startMixedPair(t, await builtRelease(release));
    await fenceSecond(pair);
    t.match(await readPersistentState(pair), { fences: [{ target: 'hatwo', state: 'done' }] });
    t.match(await crm(t, pair, CHECKOUT, 'status'), /db\s.*Started haone/);
  });

  void t.test(`${version}: state directories`, options, async (t) => {
    const old = await builtRelease(release);
    const pair = await startRelease(t, old);
    await crm(t, pair, old, 'fence drill hatwo');
    await fenceSecond(pair);
    const before = await readPersistentState(pair);
    t.match(before, { configuration: /id="web"/, fences: [{ target: 'hatwo', state: 'done' }] });
    t.equal(await pair.cluster.node('haone').stop('SIGTERM'), 0);
    rmSync(join(pair.folder, 'plug-2.off'));
    rmSync(join(pair.folder, 'hatwo/db.running'));
    for (const name of NODES) rmSync(join(pair.folder, name, 'run'), { recursive: true });
    for (const name of NODES) startNode({ ...pair, checkout: CHECKOUT }, name);
    await untilIdle(pair);
    // The 0.2.0 daemon also reports the reason for fencing, which unversioned clients no longer get.
    const expected: unknown = JSON.parse(JSON.stringify(before), (key, value: unknown) =>
      key === 'reason' ? undefined : value,
    );
    t.strictSame(await readPersistentState(pair), expected);
  });
}

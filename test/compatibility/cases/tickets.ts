/** Tickets in a pair of a released and a current daemon. */
import { eventually } from '@holdfast/base/test/eventually.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { Test } from 'tap';
import { ask, startNode } from '../pair.ts';
import { crm, journal, startMixedPair, startRelease, untilIdle } from '../release-pair.ts';

export async function testSharedTickets(t: Test, old: string): Promise<void> {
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
export async function testRefusedTickets(t: Test, old: string): Promise<void> {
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

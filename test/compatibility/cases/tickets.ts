/** Tickets in a pair of a released and a current daemon. */
import { eventually } from '@holdfast/base/test/eventually.js';
import type { Test } from 'tap';
import { ask } from '../pair.ts';
import { crm, journal, startMixedPair } from '../release-pair.ts';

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

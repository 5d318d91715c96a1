/** Tests how the agent treats a borrowed address. */
import type { Outcome } from '@holdfast/agent';
import t from 'tap';
import { ask, type Network, network } from './simulated-network.ts';

const RECURRING = { CRM_meta_interval: '10000' };

const act = (net: Network, action: string, more = {}): Promise<Outcome> =>
  ask(net, 'monitor', { CRM_meta_loan_action: action, ...more });

void t.test('a probe and a stop ignore a loan, and returning it removes the address', async (t) => {
  const net = network();
  t.match(await act(net, 'borrow'), { code: 0 });
  t.equal(net.announced(), 1);
  t.match(await ask(net, 'monitor'), { code: 7 });
  t.match(await ask(net, 'stop'), { code: 0 });
  t.equal(net.addresses.size, 1);
  t.match(await act(net, 'return'), { code: 0 });
  t.equal(net.addresses.size, 0);
  t.match(await act(net, 'announce'), { code: 7 });
  t.equal(net.announced(), 1);
});

void t.test(
  'a start adopts a loan without a gap, even if its return is requested meanwhile',
  async (t) => {
    const net = network();
    await act(net, 'borrow');
    t.match(await Promise.all([ask(net, 'start'), act(net, 'return')]), [{ code: 0 }, { code: 0 }]);
    await act(net, 'borrow');
    await act(net, 'return');
    t.notOk(net.host.commands.some((each) => each.includes('address delete')));
    t.match(await ask(net, 'monitor'), { code: 0 });
  },
);

void t.test('an IPv6 loan is usable at once', async (t) => {
  const net = network();
  await act(net, 'borrow', { ip: 'fd00::9', nic: 'eth0' });
  t.ok(net.host.commands.some((each) => /address replace fd00::9.* nodad/.test(each)));
});

void t.test('only a query that was sent shows that the address is free', async (t) => {
  const net = network();
  t.match(await act(net, 'query'), { code: 7 });
  net.isPerlMissing = true;
  t.match(await act(net, 'query'), { code: 0 });
  net.isPerlMissing = false;
  net.setLink('down', 2);
  t.match(await act(net, 'query'), { code: 0 });
  t.match(await act(net, 'borrow'), { code: 1, reason: 'no link' });
});

void t.test("another node's loan is not a conflict, but a lasting duplicate is", async (t) => {
  const net = network();
  const warnings = async (loan: string): Promise<readonly string[]> =>
    (await ask(net, 'monitor', { ...RECURRING, CRM_meta_loan: loan })).warnings?.map(
      ({ code }) => code,
    ) ?? [];
  net.isTaken = true;
  t.match(await ask(net, 'start', { CRM_meta_loan: 'possible' }), { code: 1 });
  t.match(await ask(net, 'start', { CRM_meta_loan: 'contested' }), { code: 0 });
  t.same(await warnings('contested'), []);
  net.isTaken = false;
  t.same(await warnings('possible'), []);
  net.isTaken = true;
  net.setLink('up', 3);
  t.same(await warnings('possible'), []);
  t.same(await warnings('possible'), ['address-conflict']);
});

void t.test(
  'an IPv6 address waits for the kernel unless a hot standby has just released it',
  async (t) => {
    const skipsDetection = async (given: Readonly<Record<string, string>>): Promise<boolean> => {
      const net = network();
      const on = (node: string) => ({
        ip: 'fd00::9',
        nic: 'eth0',
        CRM_meta_on_node: node,
        ...given,
      });
      await ask(net, 'start', on('haone'));
      await ask(net, 'stop', on('haone'));
      await ask(net, 'start', on('hatwo'));
      return (
        net.host.commands.findLast((each) => each.includes('replace'))?.includes('nodad') ?? false
      );
    };
    t.equal(await skipsDetection({}), false);
    t.equal(await skipsDetection({ CRM_meta_loan: 'possible' }), true);
    t.equal(await skipsDetection({ conflict_check: '0' }), false);
    t.equal(await skipsDetection({ CRM_meta_loan: 'possible', conflict_check: '0' }), true);
  },
);

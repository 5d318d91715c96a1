/** Tests `crm site ticket`. */
import t, { type Test } from 'tap';
import { crm } from '../support/crm.js';
import { type FakeDaemon, fakeDaemon, withStatus } from '../support/fake-daemon.js';

async function site(test: Test): Promise<FakeDaemon> {
  const daemon = await fakeDaemon(test);
  const lines = 'primitive db Dummy\nrsc_ticket t shop: db loss-policy=fence\ncommit\n';
  await crm(daemon, ['configure'], lines);
  const state = '<ticket_state id="shop" granted="true" last-granted="1700000000"/>';
  daemon.cib = withStatus(daemon.cib, `<status><tickets>${state}</tickets></status>`);
  return daemon;
}

const changes = ({ asked }: FakeDaemon): readonly unknown[] =>
  asked.filter(({ method }) => method === 'ticket.change').map(({ params }) => params);

void t.test('show, time and status report the ticket', async (t) => {
  const daemon = await site(t);
  const run = (line: string) => crm(daemon, line.split(' '));
  t.equal((await run('site ticket show shop')).out, 'ticket shop is granted\n');
  t.equal((await run('site ticket show')).out, '* shop: granted\n');
  t.match((await run('site ticket time shop')).out, /^ticket shop last time granted on .* 2023\n/);
  t.match(await run('site ticket show shp'), { code: 105, err: /did you mean shop\?/ });
  t.match((await run('status')).out, /Tickets:\n +\* shop: granted/);
  t.match(JSON.parse((await run('status --json')).out), {
    view: { tickets: [{ id: 'shop', isGranted: true, isStandby: false }] },
  });
});

void t.test('a grant or revocation needs confirmation, and standby does not', async (t) => {
  const daemon = await site(t);
  const run = (line: string) => crm(daemon, line.split(' '));
  t.match(await run('site ticket grant shop'), { code: 107, err: /both sites will run/ });
  t.match(await run('site ticket revoke shop'), { code: 107, err: /FENCES every node/ });
  t.match(await run('site ticket delete shop'), { code: 107 });
  t.match(await run('site ticket standby'), { code: 64 });
  t.same(changes(daemon), []);
  for (const line of ['site ticket standby', 'site ticket activate', '--force site ticket revoke'])
    t.match(await run(`${line} shop`), { code: 0, err: /^$/ }, line);
  t.match(await run('--force site ticket grant shp'), { code: 0, err: /did you mean shop/ });
  t.match(changes(daemon), [
    { ticket: 'shop', values: { standby: 'true' } },
    { values: { standby: 'false' } },
    { values: { granted: 'false' } },
    { ticket: 'shp', values: { granted: 'true' } },
  ]);
});

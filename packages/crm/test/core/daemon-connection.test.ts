/** Tests that an open shell reconnects to the daemon. */
import { callDaemonFromShell } from '#src/core/shell.js';
import t, { type Test } from 'tap';
import { shellFor } from '../support/crm.js';
import { fakeDaemon } from '../support/fake-daemon.js';

void t.test('the next command reconnects after a daemon restart', async (t) => {
  const ends: (() => unknown)[] = [];
  const forSomeTime = { teardown: (end: () => unknown) => ends.push(end) } as unknown as Test;
  const first = await fakeDaemon(forSomeTime);
  const { place } = await shellFor(first);
  const options = { ...place.shell.options };
  t.match(await callDaemonFromShell(place.shell, 'cluster.status', {}), { ok: true });
  for (const end of ends) await end();
  const second = await fakeDaemon(t);
  Object.assign(place.shell, { options: { ...options, socket: second.path } });
  t.match(await callDaemonFromShell(place.shell, 'cluster.status', {}), { ok: true });
});

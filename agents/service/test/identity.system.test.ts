/** A service is known by the identity of its processes, which is valid only on this node until it boots. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { realHost } from './real-host.ts';

void t.test('a PID file from another boot or node identifies nothing', async (t) => {
  const host = realHost(t);
  const pid = host.byHand(`exec ${host.sleep}`);
  await host.waitForSleepers(1);
  const parameters = { command: 'sleep infinity', pidfile: join(host.directory, 'shared.pid') };
  writeFileSync(
    parameters.pidfile,
    `${pid} ${(await host.context.processes.info(pid))?.startTime ?? ''}\n`,
  );
  t.match(await host.perform('monitor', parameters), { code: 7 });
  await host.perform('stop', parameters);
  t.same(host.sleepers(), [pid]);
});

void t.test('an adopted service is known without its program, until the next boot', async (t) => {
  const host = realHost(t);
  const command = host.script(`${host.sleep}; exit`);
  host.byHand(`exec ${command}`);
  await host.waitForSleepers(1);
  await host.perform('monitor', { command });
  rmSync(command);
  t.match(await host.perform('monitor', { command }), { code: 0 });
  const { stateFolder } = host.context;
  for (const path of readdirSync(stateFolder).map((name) => join(stateFolder, name)))
    writeFileSync(path, readFileSync(path, 'utf8').replace('origin ', 'origin 0'));
  t.match(await host.perform('monitor', { command }), { code: 7 });
});

void t.test('a file that merely begins with a number is left alone', async (t) => {
  const host = realHost(t);
  const parameters = { command: host.sleep, pidfile: join(host.directory, 'next-invoice') };
  writeFileSync(parameters.pidfile, '20260117\n');
  for (const task of ['start', 'monitor', 'stop'])
    t.match(await host.perform(task, parameters), { code: 0 });
  t.equal(readFileSync(parameters.pidfile, 'utf8'), '20260117\n');
});

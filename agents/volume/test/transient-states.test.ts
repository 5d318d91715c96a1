/** Tests transient DRBD states, the warnings for a running volume, and the reserved resource name `all`. */
import { createAgentTestHost, type TestHostAnswer } from '@holdfast/agent/test-host';
import { FakeDrbdPair } from '@holdfast/drbd/test/fake-pair.js';
import { agent } from '@holdfast/volume';
import t from 'tap';

/** Sets up `hatwo` after it has lost its primary. Its disk is `Consistent` until `upToDateAtMs`. */
function survivor(upToDateAtMs: number, options = {}) {
  const drbd = new FakeDrbdPair({ version: 9, ...options });
  drbd.run('hatwo', ['drbdadm', 'up', 'r0']);
  const host = createAgentTestHost({
    node: 'hatwo',
    run: (command, { monotonicNow }) => {
      drbd.node('hatwo').disk = monotonicNow() < upToDateAtMs ? 'Consistent' : 'UpToDate';
      return drbd.run('hatwo', command);
    },
  });
  const ask = (task: string, more = {}) =>
    agent.perform({ task, resource: 'disk', parameters: { drbd_resource: 'r0', ...more } }, host);
  return { drbd, host, ask, score: () => host.nodeAttributes.get('master-disk')?.get('hatwo') };
}

void t.test('a briefly Consistent disk keeps its score and can be promoted', async (t) => {
  const monitored = survivor(300);
  t.match(await monitored.ask('monitor'), { code: 0 });
  t.equal(monitored.score(), '1000');
  const promoted = survivor(3000);
  t.match(await promoted.ask('promote'), { code: 0 });
  t.equal(promoted.drbd.node('hatwo').role, 'Primary');
});

void t.test('promote fails before the timeout if the disk stays Consistent', async (t) => {
  const { ask, host, score } = survivor(Infinity);
  t.match(await ask('promote', { CRM_meta_timeout: '10000' }), { code: 1, reason: /peer is back/ });
  t.ok(host.monotonicNow() < 10_000);
  t.equal(score(), undefined);
});

void t.test('a running volume reports lost redundancy and unsafe settings', async (t) => {
  const codes = async ({ ask }: ReturnType<typeof survivor>) =>
    (await ask('monitor')).warnings?.map(({ code }) => code);
  const safe = survivor(0);
  t.same(await codes(safe), ['not-replicating']);
  safe.drbd.run('haone', ['drbdadm', 'up', 'r0']);
  t.equal(await codes(safe), undefined);
  t.same(await codes(survivor(0, { isGuarded: false })), [
    'unsafe-configuration',
    'not-replicating',
  ]);
});

void t.test('the last known settings apply while the common section cannot be read', async (t) => {
  const { host, drbd } = survivor(0, { isGuarded: false });
  const named = drbd.run('hatwo', ['drbdadm', 'dump', 'r0'])?.stdout ?? '';
  const common = 'common { net { fencing resource-and-stonith; } handlers { fence-peer own; } }';
  const missing = { code: 10, stderr: 'IP 10.0.0.2 not found on this host.' };
  const ask = (task: string, r0: string, all: TestHostAnswer) => {
    const dumping = createAgentTestHost({ run: (command) => (command[2] === 'all' ? all : r0) });
    const run = (command: readonly string[]) =>
      (command[1] === 'dump' ? dumping : host).run(command);
    return agent.perform(
      { task, resource: 'disk', parameters: { drbd_resource: 'r0' } },
      { ...host, run },
    );
  };
  await ask('monitor', named, `${common}\n${named}`);
  t.match(await ask('promote', named, missing), { code: 0 });
  const edited = named.replace('r0 {', 'r0 { protocol A;');
  t.match(
    await ask('validate-all', edited, missing),
    { code: 6, reason: /instead of A/ },
    'unless the resource has changed',
  );
});

void t.test('drbd_resource=all runs no commands', async (t) => {
  const { ask, host } = survivor(0);
  const all = { drbd_resource: 'all' };
  t.match(await ask('monitor', all), { code: 7 });
  t.match(await ask('start', all), { code: 6, reason: /every DRBD resource/ });
  t.match(await ask('stop', all), { code: 0 });
  t.match(
    await ask('stop', { drbd_resource: '--help' }),
    { code: 0 },
    'stop succeeds with an invalid name',
  );
  t.same(host.commands, []);
});

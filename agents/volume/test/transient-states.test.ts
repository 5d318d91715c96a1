/** Tests transient DRBD states, the warnings for a running volume, and the reserved resource name `all`. */
import { createAgentTestHost, type TestHostAnswer } from '@holdfast/agent/test-host';
import {
  CommandPair,
  type CommandPairOptions,
  testEachVersion,
} from '@holdfast/simulated-drbd/test/command-pair.js';
import { agent } from '@holdfast/volume';
import t from 'tap';

/** Sets up `hatwo` after it has lost its primary. The model lacks DRBD 9's brief `Consistent`, which lasts `consistentMs`. */
function survivor(options: CommandPairOptions, consistentMs = 0) {
  const drbd = new CommandPair(options).start();
  drbd.cutPower('haone');
  const host = createAgentTestHost({
    node: 'hatwo',
    run: (command, { monotonicNow }) => {
      const ran = drbd.run('hatwo', command);
      if (monotonicNow() >= consistentMs) return ran;
      return ran && { ...ran, stdout: ran.stdout.replace('"UpToDate"', '"Consistent"') };
    },
  });
  const ask = (task: string, more = {}) =>
    agent.perform({ task, resource: 'disk', parameters: { drbd_resource: 'r0', ...more } }, host);
  return { drbd, host, ask, score: () => host.nodeAttributes.get('master-disk')?.get('hatwo') };
}

void t.test('a briefly Consistent disk keeps its score and can be promoted', async (t) => {
  const monitored = survivor({ version: 9 }, 300);
  t.match(await monitored.ask('monitor'), { code: 0 });
  t.equal(monitored.score(), '1000');
  const promoted = survivor({ version: 9 }, 3000);
  t.match(await promoted.ask('promote'), { code: 0 });
  t.equal(promoted.drbd.status('hatwo')?.role, 'Primary');
});

testEachVersion(
  'promote fails before the timeout if the disk stays Consistent',
  async (t, version) => {
    const { drbd, ask, host, score } = survivor({ version });
    drbd.cutPower('hatwo');
    drbd.drbdadm('hatwo', 'up');
    t.match(await ask('promote', { CRM_meta_timeout: '10000' }), {
      code: 1,
      reason: /peer is back/,
    });
    t.ok(host.monotonicNow() < 10_000);
    t.equal(score(), undefined);
  },
);

testEachVersion(
  'a running volume reports lost redundancy and unsafe settings',
  async (t, version) => {
    const codes = async ({ ask }: ReturnType<typeof survivor>) =>
      (await ask('monitor')).warnings?.map(({ code }) => code);
    const safe = survivor({ version });
    t.same(await codes(safe), ['not-replicating']);
    safe.drbd.drbdadm('haone', 'up');
    t.equal(await codes(safe), undefined);
    t.same(await codes(survivor({ version, fencing: 'dont-care' })), [
      'unsafe-configuration',
      'not-replicating',
    ]);
  },
);

testEachVersion(
  'the last known settings apply while the common section cannot be read',
  async (t, version) => {
    const { host, drbd } = survivor({ version, fencing: 'dont-care' });
    const named =
      drbd.run('hatwo', ['drbdadm', 'dump', 'r0'])?.stdout.replace(/fencing .*/, '') ?? '';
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
    const edited = named.replace(/protocol +C/, 'protocol A');
    t.match(
      await ask('validate-all', edited, missing),
      { code: 6, reason: /instead of A/ },
      'unless the resource has changed',
    );
  },
);

void t.test('drbd_resource=all runs no commands', async (t) => {
  const { ask, host } = survivor({ version: 9 });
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

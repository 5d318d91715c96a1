import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { OperationResult } from '@holdfast/executor';
import t, { type Test } from 'tap';
import { type FakeSystemd, fakeSystemd } from './fake-systemd.ts';
import { type Harness, harness } from './support.ts';

type Place = {
  readonly systemd: FakeSystemd;
  readonly h: Harness;
  readonly run: (unit: string, task: string) => Promise<OperationResult>;
};

function test(name: string, body: (t: Test, place: Place) => Promise<void>): void {
  void t.test(name, async (t) => {
    const systemd = fakeSystemd();
    const h = harness({ unitFolder: systemd.unitFolder });
    const run = (unit: string, task: string): Promise<OperationResult> =>
      h.run(h.op(`systemd:${unit}`, task));
    await body(t, { systemd, h, run });
    await h.close();
    systemd.close();
  });
}

test('whether a unit runs is what ActiveState says, whatever became of its file', async (t, place) => {
  const { systemd, run } = place;
  const table: readonly [load: string, active: string, rc: number, stopped: boolean][] = [
    ['loaded', 'active', 0, true],
    ['not-found', 'active', 0, true],
    ['bad-setting', 'active', 0, true],
    ['error', 'active', 0, true],
    ['masked', 'active', 0, true],
    ['loaded', 'reloading', 0, true],
    ['not-found', 'reloading', 0, true],
    ['loaded', 'inactive', 7, true],
    ['loaded', 'failed', 7, true],
    ['masked', 'inactive', 7, true],
    ['not-found', 'inactive', 5, false],
    ['bad-setting', 'failed', 5, false],
  ];
  for (const [load, active, rc, stopped] of table) {
    const what = `${load}, ${active}`;
    systemd.set('web.service', load, active);
    t.match(await run('web', 'monitor'), { rc }, what);
    systemd.calls();
    t.match(await run('web', 'stop'), { rc: 0 }, what);
    t.equal(systemd.calls().includes('stop -- web.service'), stopped, what);
    if (stopped) t.equal(systemd.active('web.service'), 'inactive', what);
  }
});

test('a unit that is on its way is waited for', async (t, { systemd, run }) => {
  systemd.set('web.service', 'loaded', 'activating', 'active');
  t.match(await run('web', 'monitor'), { rc: 0 });
  systemd.set('web.service', 'not-found', 'deactivating', 'inactive');
  t.match(await run('web', 'monitor'), { rc: 5 });
});

test('what cannot be started is refused with the reason; what runs already is not', async (t, place) => {
  const { systemd, run } = place;
  t.match(await run('never', 'start'), { rc: 5, reason: /unit never.service does not exist/ });
  systemd.set('web.service', 'bad-setting', 'inactive');
  t.match(await run('web', 'start'), { rc: 5, reason: /cannot load the unit file of web.service/ });
  systemd.set('web.service', 'masked', 'inactive');
  t.match(await run('web', 'start'), { rc: 1, reason: /web.service is masked/ });
  systemd.set('web.service', 'not-found', 'active');
  t.match(await run('web', 'start'), { rc: 0 });
  t.match(await run('web@', 'start'), { rc: 5, reason: /is a template: specify an instance/ });
  t.match(await run('web@', 'stop'), { rc: 0 });
  t.match(await run('a b', 'monitor'), { rc: 5, reason: /is not a valid systemd unit name/ });
});

test('a name with escapes goes to systemd as it is written', async (t, { systemd, run }) => {
  const unit = 'srv-my\\x2ddata.mount';
  systemd.set(unit, 'loaded', 'inactive');
  t.match(await run(unit, 'start'), { rc: 0 });
  t.equal(systemd.active(unit), 'active');
  const dropIn = join(systemd.unitFolder, `${unit}.d`, '50-holdfast.conf');
  t.match(readFileSync(dropIn, 'utf8'), /Cluster Controlled/);
  t.match(await run(unit, 'monitor'), { rc: 0 });
  t.match(await run(unit, 'stop'), { rc: 0 });
  t.equal(systemd.active(unit), 'inactive');
  t.notOk(existsSync(dropIn));
});

test('units that are due together are asked about together', async (t, { systemd, run }) => {
  const names = ['a', 'b', 'c', 'd'];
  for (const name of names) systemd.set(`${name}.service`, 'loaded', 'active');
  systemd.set('c.service', 'loaded', 'failed');
  await run('a', 'monitor');
  systemd.calls();
  const results = await Promise.all([...names, 'a'].map((name) => run(name, 'monitor')));
  t.same(
    results.map(({ rc }) => rc),
    [0, 0, 7, 0, 0],
  );
  t.equal(systemd.calls().length, 1);
});

test('a systemd that executes itself anew makes no service fail', async (t, { systemd, run }) => {
  systemd.set('web.service', 'loaded', 'active');
  systemd.reexec('show', 2);
  t.match(await run('web', 'monitor'), { rc: 0 });
  systemd.reexec('stop', 1);
  t.match(
    await run('web', 'stop'),
    { rc: 0 },
    'the stop succeeds although systemd did not respond',
  );
  systemd.reexec('start', 1);
  t.match(await run('web', 'start'), { rc: 1 }, 'the start fails because the unit is not running');
  systemd.reexec('show', 100);
  t.match(await run('web', 'monitor'), { rc: 1, reason: /not connected/ });
});

test('an operation that waits can be killed, and the next one goes on', async (t, {
  systemd,
  h,
  run,
}) => {
  systemd.set('slow.service', 'loaded', 'activating');
  const killed = await h.runAndKill(h.op('systemd:slow', 'monitor'), 300);
  t.match(killed, { rc: 1, status: 'error', reason: /killed/ });
  systemd.set('web.service', 'loaded', 'active');
  t.match(await run('web', 'monitor'), { rc: 0 });
});

test('service: is the script where there is one, else the unit', async (t, { systemd, h }) => {
  systemd.set('web.service', 'not-found', 'active');
  t.match(
    await h.run(h.op('service:web', 'monitor')),
    { rc: 0 },
    'the unit runs without its unit file',
  );
  const scripted = harness({ unitFolder: systemd.unitFolder, init: { web: 'exit 3' } });
  t.match(await scripted.run(scripted.op('service:web', 'monitor')), { rc: 7 });
  await scripted.close();
});

test('a unit under the cluster ends after the daemon, and stops at its word', async (t, {
  systemd,
  run,
}) => {
  systemd.set('web.service', 'loaded', 'inactive');
  t.match(await run('web', 'start'), { rc: 0 });
  const dropIn = join(systemd.unitFolder, 'web.service.d/50-holdfast.conf');
  t.equal(
    readFileSync(dropIn, 'utf8'),
    '[Unit]\nDescription=Cluster Controlled web.service\nBefore=holdfast.service\n\n[Service]\nRestart=no\n',
  );
  t.equal(statSync(dropIn).mode & 0o777, 0o644);
  t.same(systemd.calls().slice(1), ['daemon-reload (drop-in)', 'start -- web.service (drop-in)']);
  t.match(await run('web', 'stop'), { rc: 0 });
  t.same(
    systemd.calls().slice(1),
    ['daemon-reload', 'stop -- web.service'],
    'the reload precedes the stop',
  );
});

test('units and init scripts say who they are, so that they can be configured', async (t, {
  systemd,
  h,
}) => {
  systemd.set('web.service', 'loaded', 'inactive');
  systemd.set('data.mount', 'loaded', 'inactive');
  systemd.set('gone.service', 'not-found', 'inactive');
  const scripted = harness({
    unitFolder: systemd.unitFolder,
    init: {
      'hf-old':
        '### BEGIN INIT INFO\n# Provides: old\n# Short-Description: An <old> one\n# Description: Does what\n#   it did.\n### END INIT INFO\nexit 3',
    },
  });
  const { runners } = scripted;
  t.same(await h.runners.listAgents('systemd'), [
    'systemd:data.mount',
    'systemd:gone',
    'systemd:web',
  ]);
  t.ok((await runners.listAgents('lsb')).includes('lsb:hf-old'));
  const services = await runners.listAgents('service');
  t.ok(services.includes('service:hf-old') && services.includes('service:web'));
  t.notOk((await runners.listAgents()).some((name) => name.startsWith('systemd:')));

  const unit = await runners.metadata('systemd:web');
  t.match(unit, /<shortdesc lang="en">systemd unit web.service<.*<parameters\/>/s);
  t.match(unit, /<longdesc lang="en">The unit web.service</);
  t.match(unit, /<action name="monitor" timeout="100s" interval="60s"\/>/);
  t.match(await runners.metadata('service:data.mount'), /data\.mount/);
  t.equal(await runners.metadata('systemd:gone'), undefined);
  t.equal(await runners.metadata('systemd:none'), undefined);
  const script = await runners.metadata('lsb:hf-old');
  t.match(script, /<shortdesc lang="en">An &#60;old&#62; one</);
  t.match(script, /<longdesc lang="en">Does what\nit did\.</);
  t.equal(await runners.metadata('lsb:web'), undefined);
  t.equal(await runners.metadata('lsb:../passwd'), undefined);
  await scripted.close();
});

/** Tests the runner against responses that real systemd gives too rarely or too briefly. See also test/system/hosts/units. */
import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { milliseconds } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import type { OperationResult } from '@holdfast/executor';
import type { ConfiguredService } from '@holdfast/runners';
import t, { type Test } from 'tap';
import { type FakeSystemd, fakeSystemd } from './fake-systemd.ts';
import { agentName, type Harness, harness, script } from './support.ts';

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
  const table: readonly [load: string, active: string, rc: number][] = [
    ['bad-setting', 'active', 0],
    ['error', 'active', 0],
    ['masked', 'active', 0],
    ['loaded', 'reloading', 0],
    ['not-found', 'reloading', 0],
    ['loaded', 'failed', 7],
    ['masked', 'inactive', 7],
    ['not-found', 'inactive', 5],
    ['bad-setting', 'failed', 5],
  ];
  for (const [load, active, rc] of table) {
    const what = `${load}, ${active}`;
    systemd.set('web.service', load, active);
    t.match(await run('web', 'monitor'), { rc }, what);
    t.match(await run('web', 'stop'), { rc: 0 }, what);
    t.equal(systemd.active('web.service'), rc === 0 ? 'inactive' : active, what);
  }
});

test('a unit that is on its way is waited for', async (t, { systemd, run }) => {
  systemd.set('web.service', 'loaded', 'activating', 'active');
  t.match(await run('web', 'monitor'), { rc: 0 });
  systemd.set('web.service', 'not-found', 'deactivating', 'inactive');
  t.match(await run('web', 'monitor'), { rc: 5 });
});

test('a unit that cannot be loaded is refused with the reason', async (t, place) => {
  const { systemd, run } = place;
  t.match(await run('never', 'start'), { rc: 5, reason: /unit never.service does not exist/ });
  systemd.set('web.service', 'bad-setting', 'inactive');
  t.match(await run('web', 'start'), { rc: 5, reason: /cannot load the unit file of web.service/ });
  t.match(await run('web@', 'start'), { rc: 5, reason: /is a template: specify an instance/ });
  t.match(await run('web@', 'stop'), { rc: 0 });
  t.match(await run('a b', 'monitor'), { rc: 5, reason: /is not a valid systemd unit name/ });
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

test('a state that cannot be read is neither a failure nor a stop', async (t, {
  systemd,
  h,
  run,
}) => {
  systemd.set('web.service', 'loaded', 'a-later-state');
  const recurring = { ...h.op('systemd:web', 'monitor'), intervalMs: milliseconds(10_000) };
  const [monitor, probe, stop] = await Promise.all([
    h.run(recurring),
    run('web', 'monitor'),
    run('web', 'stop'),
  ]);
  t.match(monitor, { rc: 0, status: 'done', warnings: [{ code: 'monitor-unknown' }] });
  t.same([probe.rc, stop.rc], [1, 1]);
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

test('a unit has a world-readable drop-in from its start until its stop', async (t, {
  systemd,
  run,
}) => {
  const dropIn = join(systemd.unitFolder, 'web.service.d/zzz-holdfast.conf');
  systemd.set('web.service', 'loaded', 'inactive');
  await run('web', 'start');
  t.match(readFileSync(dropIn, 'utf8'), /Cluster Controlled web.service.*Restart=no/s);
  t.equal(statSync(dropIn).mode & 0o777, 0o644);
  await run('web', 'stop');
  t.notOk(existsSync(dropIn));
});

function reloadsOf(systemd: FakeSystemd): number {
  return systemd.calls().filter((call) => call === 'daemon-reload').length;
}

test('consecutive stops share a reload, except during a shutdown', async (t, { systemd, run }) => {
  const units = ['a', 'b', 'c', 'd', 'e'].map((name) => `${name}.service`);
  for (const unit of units) systemd.set(unit, 'loaded', 'inactive');
  await Promise.all(units.map((unit) => run(unit, 'start')));
  systemd.calls();
  await run('a', 'stop');
  await eventually('the postponed reload runs', () => reloadsOf(systemd) === 1);
  systemd.set('shutdown.target', 'loaded', 'inactive');
  systemd.setProperties('shutdown.target', { Job: 1 });
  await run('b', 'stop');
  t.equal(reloadsOf(systemd), 1, 'a shutdown');
  systemd.setProperties('shutdown.target', {});
  await run('c', 'stop');
  t.equal(reloadsOf(systemd), 0, 'other stops may follow');
  await run('c', 'monitor');
  t.equal(reloadsOf(systemd), 1, 'a probe does not see the old drop-in');
  for (const name of ['d', 'e']) await run(name, 'stop');
  t.equal(reloadsOf(systemd), 1, 'the last unit');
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

test('a unit is still stopped after its alias was removed', async (t, { systemd, run }) => {
  systemd.set('redis-server.service', 'loaded', 'active');
  systemd.setAlias('redis.service', 'redis-server.service');
  t.match(await run('redis', 'monitor'), { rc: 0 });
  systemd.setAlias('redis.service', 'redis.service');
  t.match(await run('redis', 'monitor'), { rc: 0 });
  t.match(await run('redis', 'stop'), { rc: 0 });
  t.equal(systemd.active('redis-server.service'), 'inactive');
});

test('only a survey searches for systemctl again', async (t, { systemd }) => {
  const toolFolder = t.testdir();
  const service: ConfiguredService = {
    ...{ resource: 'web', agent: agentName('systemd:web'), isManaged: false, guard: 'none' },
    ...{ recorded: 'active', isActiveElsewhere: () => false },
    ...{ hasCheck: false, mayRecycle: false, stopTimeoutMs: undefined },
  };
  const h = harness({
    toolFolder,
    unitFolder: systemd.unitFolder,
    configuredServices: () => [service],
  });
  t.teardown(h.close);
  const run = (task: string): Promise<OperationResult> => h.run(h.op('systemd:web', task));
  const used = join(toolFolder, 'used');
  mkdirSync(systemd.unitFolder);
  systemd.set('web.service', 'loaded', 'active');
  t.match(await run('monitor'), { rc: 0 });
  script(join(toolFolder, 'systemctl'), `touch '${used}'; exec "$FAKE_SYSTEMD/bin/systemctl" "$@"`);
  t.match(await run('start'), { rc: 0 });
  t.notOk(existsSync(used));
  await h.runners.surveyUnits();
  t.match(await run('stop'), { rc: 0 });
  t.ok(existsSync(used));
});

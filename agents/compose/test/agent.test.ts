/** Tests the start and the stop with faults that a real engine does not produce on demand. */
import t from 'tap';
import { FakeHost, type FakeService, runningHost, WEB, WORKER } from './fake-host.ts';

const after = (service: string, condition: string, base = WEB): FakeService => ({
  ...base,
  definition: { ...base.definition, depends_on: { [service]: { condition } } },
});
const MIGRATED = after('job', 'service_completed_successfully');

void t.test('a start verifies the storage and the processes', async (t) => {
  const rows: readonly (readonly [Partial<FakeHost>, RegExp])[] = [
    [{ cgroup: '4:pids:/docker/ID\n3:cpu:/docker/ID' }, /^0: $/],
    [{ cgroup: '0::/' }, /^1.*has no process/],
    [{ device: '<no value>' }, /^1.*is not bound to \/srv\/volumes\/orders/],
    [{ mountRoot: '/var/lib/docker/volumes/NAME/_data' }, /^1.*a local directory/],
    [{ isEngineHung: true }, /^5.*no response/],
  ];
  for (const [fault, expected] of rows) {
    const host = Object.assign(new FakeHost({ web: WEB }), fault);
    t.match(await host.call('start'), expected, JSON.stringify(fault));
    t.ok(host.context.now() < 10_000, 'the start does not wait');
  }
});

void t.test('the result and the duration of a start', async (t) => {
  const crashing = { ...WORKER, lifeMs: 0 };
  const sick = { ...WORKER, health: 'unhealthy' };
  const rows: readonly (readonly [Record<string, FakeService>, RegExp, number])[] = [
    [{ web: crashing }, /^1.*web exited with status 1.*its last output: no database/, 5],
    [{ web: { lifeMs: 0, exitCode: 0 } }, /^1.*status 0, and its restart policy does not/, 5],
    [{ web: sick }, /^1.*web is unhealthy/, 60],
    [{ web: WEB, side: crashing }, /^0.*container-failed.*side exited.*keeps exiting/, 5],
    [{ web: WEB, side: after('web', 'service_started', crashing) }, /^0.*container-failed/, 5],
    [{ web: WEB, side: sick }, /^0.*side is unhealthy/, 5],
    [{ web: WEB, side: { health: 'starting' } }, /^0.*container-starting/, 11],
    [{ web: after('side', 'service_healthy'), side: sick }, /^0.*side is unhealthy/, 5],
    [{ web: MIGRATED, job: { lifeMs: 40_000, exitCode: 0 } }, /^0: $/, 45],
    [
      { web: MIGRATED, job: after('db', 'service_started', { lifeMs: 0 }), db: WEB },
      /^1.*job exited/,
      5,
    ],
    [{ web: WEB, side: MIGRATED, job: { lifeMs: 0 } }, /^0.*job exited with status 1/, 5],
  ];
  for (const [services, expected, seconds] of rows) {
    const host = new FakeHost(services);
    t.match(
      await host.call('start', { CRM_meta_timeout: '60000' }),
      expected,
      JSON.stringify(services),
    );
    t.ok(host.context.now() <= seconds * 1000, `${host.context.now()} ms`);
  }
});

void t.test('the monitor finishes a start that waits for a dependency', async (t) => {
  const host = new FakeHost({
    web: WEB,
    report: after('db', 'service_healthy'),
    db: { ...WORKER, health: 'starting' },
  });
  t.match(await host.call('start'), /^0.*report is starting/);
  t.equal(host.container('report').starts, 0);
  host.change('db', { health: 'healthy' });
  t.equal(await host.monitorFor(10), '0: ');
  t.equal(host.container('report').starts, 1);
});

void t.test('a stop needs no engine, and verifies its result', async (t) => {
  const rows: readonly (readonly [Partial<FakeHost>, RegExp, RegExp])[] = [
    [{ isEngineHung: true }, /^0/, /^7/],
    [{ isKillable: false }, /^1.*survived SIGKILL: 50$/, /^1.*stop of project shop did not finish/],
  ];
  for (const [fault, stopped, monitored] of rows) {
    const host = Object.assign(await runningHost({ web: WEB }), fault);
    t.match(await host.call('stop', { CRM_meta_timeout: '20000' }), stopped);
    t.match(await host.call('monitor'), monitored);
  }
});

void t.test('a stop with invalid parameters stops the recorded project', async (t) => {
  const host = await runningHost({ web: WEB });
  t.equal(await host.call('stop', { project: 'Not valid' }), '0: ');
  t.equal(host.container('web').status, 'exited');
});

void t.test('the daemon can shorten the grace period, unless stop_timeout is set', async (t) => {
  for (const [parameters, expected] of [
    [{}, /stop -t 10 /],
    [{ CRM_meta_stop_grace: '5000' }, /stop -t 5 /],
    [{ CRM_meta_stop_grace: '5000', stop_timeout: '20s' }, /stop -t 20 /],
  ] as const) {
    const host = await runningHost({ web: WEB });
    await host.call('stop', parameters);
    t.match(host.context.commands.join('\n'), expected);
  }
});

void t.test('a stop fails if a hung engine could still finish a start', async (t) => {
  const host = new FakeHost({ web: { ...WEB, lifeMs: 0 } });
  await host.call('start');
  host.isEngineHung = true;
  t.match(await host.call('stop'), /^1.*unfinished start/);
});

void t.test('a stop fails if a hung engine could still finish a restart', async (t) => {
  const host = await runningHost({ web: WEB });
  host.change('web', { status: 'exited' });
  host.hangsAtStart = true;
  await host.call('monitor');
  t.match(await host.call('stop'), /^1.*unfinished start/);
});

void t.test('a published port requests no check of the firewall', async (t) => {
  const host = new FakeHost({
    web: { definition: { ports: [{ published: 80, host_ip: '0.0.0.0' }] } },
  });
  t.match(await host.call('preflight'), '{"kind":"port","port":80,"protocol":"tcp"}');
});

void t.test('pre_stop hooks run first, and cannot prevent a stop', async (t) => {
  const host = await runningHost({ web: WEB, db: { definition: { pre_stop: [{}] } } });
  t.equal(await host.call('stop'), '0: ');
  const commands = host.context.commands.join('\n');
  t.match(commands, /compose .* stop --timeout=10 db\n[^]*stop -t 10 1{64}/);
  t.notMatch(commands, /--timeout=10 web/);
  t.equal(host.container('db').status, 'exited');
});

/** Tests the restart of single containers, and the rule for a project that cannot run on a node. */
import t from 'tap';
import { type FakeContainer, type FakeHost, runningHost, WEB, WORKER } from './fake-host.ts';

const RECORD = '/run/resource-agents/holdfast-compose/app.record';
const STOPPED = { status: 'exited', exitCode: 0, isFlagged: true, events: 'kill 15\ndie\nstop' };
const CRASHED = { status: 'exited' };
const LOOPING = { lifeMs: 0 };

const starts = (host: FakeHost, ...names: readonly string[]): readonly number[] =>
  names.map((name) => host.container(name).starts);

void t.test('a container that ends is treated as its policy specifies, alone', async (t) => {
  const rows: readonly (readonly [string | undefined, Partial<FakeContainer>, number, RegExp])[] = [
    ['always', { ...CRASHED, exitCode: 0 }, 2, /^0: $/],
    ['always', { ...CRASHED, exitCode: 137 }, 2, /^0.*container-failed.*137.*"harmless":true/],
    ['unless-stopped', CRASHED, 2, /^0.*container-failed/],
    ['on-failure', CRASHED, 2, /^0.*container-failed/],
    ['on-failure', { ...CRASHED, exitCode: 0 }, 1, /^0.*job-ended/],
    ['on-failure:2', LOOPING, 3, /^0.*does not restart it/],
    ['no', CRASHED, 1, /^0.*does not restart it/],
    [undefined, CRASHED, 1, /^0.*does not restart it/],
    ['always', { status: 'absent' }, 1, /^0.*container-failed.*was removed/],
    ['always', { health: 'unhealthy' }, 1, /^0.*container-failed.*is unhealthy/],
    ['always', { policy: 'always' }, 1, /^0: $/],
    ['always', STOPPED, 1, /^0.*container-suspended.*was stopped by hand/],
    ['always', { ...STOPPED, events: '' }, 1, /^0.*container-suspended/],
    ['always', { isFlagged: true, events: 'kill 15' }, 1, /^0.*container-suspended/],
    ['always', { status: 'paused' }, 1, /^0.*container-suspended.*was paused/],
    ['always', { isFlagged: true, events: 'kill 1' }, 1, /^0: $/],
    ['always', { ...CRASHED, isFlagged: true, events: 'kill 1\ndie' }, 2, /^0.*container-failed/],
    ['always', { ...CRASHED, isFlagged: true, events: 'kill 9\ndie' }, 2, /^0.*container-failed/],
    ['always', { startedAt: 60_000 }, 1, /^0: $/],
  ];
  for (const [restart, change, count, expected] of rows) {
    const host = await runningHost({ web: WEB, side: { definition: { restart } } });
    host.change('side', change);
    const row = `${restart ?? 'no policy'}: ${JSON.stringify(change)}`;
    t.match(await host.monitorFor(5), expected, row);
    t.same([...starts(host, 'web', 'side'), host.container('side').policy], [1, count, 'no'], row);
  }
});

void t.test('a worker that recycles causes no warning', async (t) => {
  const host = await runningHost({ web: WEB, side: { ...WORKER, health: 'healthy' } });
  host.change('side', { ...CRASHED, exitCode: 0, health: 'starting' });
  t.equal(await host.call('monitor'), '0: ');
});

void t.test('the delay between restarts grows', async (t) => {
  for (const [exitCode, least, most] of [
    [1, 25, 40],
    [0, 10, 13],
  ] as const) {
    const host = await runningHost({ web: WEB, side: WORKER });
    host.change('side', { ...LOOPING, exitCode });
    t.notMatch(await host.monitorFor(120), /^1|container-starting/);
    const count = host.container('side').starts;
    t.ok(count >= least && count <= most, `${count} starts with status ${exitCode}`);
  }
});

void t.test('a server is starting until it listens again', async (t) => {
  const host = await runningHost({ web: WEB });
  host.change('web', { ...CRASHED, listensAfterMs: 100_000 });
  t.match(await host.monitorFor(90), /^0.*container-starting/);
  t.equal(await host.monitorFor(20), '0: ');
});

void t.test('nothing is started by a probe, while unmanaged, or without the volume', async (t) => {
  const rows: readonly (readonly [Partial<FakeHost>, object, RegExp])[] = [
    [{}, { CRM_meta_interval: '0' }, /^0.*container-failed/],
    [{}, { CRM_meta_role: 'Stopped' }, /^0/],
    [{ isManaged: false }, {}, /^0.*container-failed/],
    [{ isMounted: false }, {}, /^1.*root filesystem/],
  ];
  for (const [state, parameters, expected] of rows) {
    const host = Object.assign(await runningHost({ web: WEB }), state);
    host.change('web', CRASHED);
    t.match(await host.call('monitor', parameters), expected);
    t.same(starts(host, 'web'), [1]);
  }
});

void t.test('the containers return after a restart of the engine', async (t) => {
  const host = await runningHost({ web: WEB });
  host.isEngineHung = true;
  t.match(await host.monitorFor(60), /^0.*engine-unavailable.*monitor-unknown/s);
  host.change('web', { ...CRASHED, exitCode: 0 });
  t.match(await host.monitorFor(20), /^0.*engine-unavailable/);
  host.isEngineHung = false;
  t.equal(await host.monitorFor(5), '0: ');
  host.isEngineHung = true;
  host.change('web', CRASHED);
  t.match(await host.monitorFor(40), /^1.*has no process/);
});

void t.test('a container is restarted if it has lost the network that it shares', async (t) => {
  for (const [network, count] of [
    ['host', 1],
    ['new', 2],
  ] as const) {
    const web = { ...WEB, definition: { restart: 'always', network_mode: 'service:vpn' } };
    const host = await runningHost({ vpn: WORKER, web });
    host.change('vpn', { ...CRASHED, network });
    await host.monitorFor(3);
    t.same(starts(host, 'vpn', 'web'), [2, count], network);
  }
});

void t.test('a project that 0.5.0 has started gets its policies without a restart', async (t) => {
  const host = await runningHost({ web: WEB, side: WORKER, once: {} });
  const record = JSON.parse(host.context.fileTexts.get(RECORD) ?? '') as Record<string, unknown>;
  const { engine, project, phase, containers, jobs } = record;
  host.context.fileTexts.set(RECORD, JSON.stringify({ engine, project, phase, containers, jobs }));
  t.equal(await host.call('monitor'), '0: ');
  for (const name of ['side', 'once']) host.change(name, CRASHED);
  await host.monitorFor(5);
  t.same(starts(host, 'web', 'side', 'once'), [1, 2, 1]);
});

void t.test('with a service check, only the end of all containers fails the monitor', async (t) => {
  const host = await runningHost({ web: WEB });
  host.check = '8080';
  host.change('web', LOOPING);
  t.match(await host.monitorFor(60), /^0.*keeps exiting/);
  host.change('web', { status: 'absent' });
  t.match(await host.call('monitor'), /^1.*was removed/);
});

void t.test('without a service check', async (t) => {
  await t.test(
    'a project whose server keeps exiting fails, and so does its next start',
    async (t) => {
      const host = await runningHost({ web: WEB, side: WORKER });
      host.change('web', LOOPING);
      t.match(await host.monitorFor(25), /^0/);
      t.match(await host.monitorFor(15), /^1.*web exited/);
      await host.call('stop');
      t.match(await host.call('start'), /^1.*web exited/);
    },
  );

  await t.test('a server that never runs on this node fails after five minutes', async (t) => {
    const host = await runningHost({
      web: { ...WEB, lifeMs: 0, definition: { restart: 'on-failure:9', ports: [] } },
      side: WORKER,
    });
    t.match(await host.monitorFor(200), /^0/);
    t.match(await host.monitorFor(150), /^1.*web exited/);
  });

  await t.test('a sidecar without a port never causes a recovery', async (t) => {
    const host = await runningHost({ web: WEB, side: WORKER });
    host.change('side', { health: 'unhealthy' });
    t.match(await host.monitorFor(400), /^0.*container-failed/);
  });

  await t.test('a sidecar with a port causes one recovery a day', async (t) => {
    const host = await runningHost({ web: WEB, side: WEB });
    for (const expected of [/^1.*side is unhealthy/, /^0.*container-failed/]) {
      host.change('side', { health: 'unhealthy' });
      t.match(await host.monitorFor(60), expected);
      host.change('side', { health: 'healthy' });
      await host.call('stop');
      t.equal(await host.call('start'), '0: ');
    }
  });

  await t.test(
    'a database that is stopped by hand explains the failure of its client',
    async (t) => {
      const host = await runningHost({ web: WEB, db: WEB });
      host.change('db', STOPPED);
      host.change('web', { health: 'unhealthy' });
      t.match(await host.monitorFor(400), /^0.*container-suspended/);
      t.same(starts(host, 'db'), [1]);
    },
  );
});

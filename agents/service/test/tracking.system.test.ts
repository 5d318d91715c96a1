/**
 * Tests process tracking: a stop terminates every process of the service and no others, and a probe finds the service
 * regardless of how it was started.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { findServiceProcess } from '@holdfast/agent';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { realHost } from './real-host.ts';

const NO_CGROUP = /\/cgroup$/;
const NO_PERL = /\/perl$/;

const SHAPES = [
  { why: 'a start script without exec', script: 'SLEEP\necho ended' },
  { why: 'a pipeline', script: 'SLEEP | cat' },
  { why: 'a program that daemonizes', script: 'setsid SLEEP &' },
  { why: 'a program that daemonizes after the start', script: 'sleep 0.3; setsid SLEEP &' },
  { why: 'a daemon without an environment', script: '(env -i setsid SLEEP &) &' },
  { why: 'a child that ignores SIGTERM', script: '(trap "" TERM; exec SLEEP) & wait' },
  { why: 'a script that restarts its child', script: 'trap : TERM; while :; do SLEEP; done' },
  { why: 'a child started during the stop', script: 'trap "setsid SLEEP & exit" TERM; SLEEP' },
  {
    why: 'a script that signals its process group',
    script: 'trap "trap - TERM; kill 0" TERM; SLEEP',
  },
];

for (const [mode, hidden] of [
  ['with a cgroup if possible'],
  ['without a cgroup', NO_CGROUP],
] as const) {
  for (const { why, script } of SHAPES) {
    void t.test(`${why} is stopped completely, ${mode}`, async (t) => {
      const host = realHost(t, hidden);
      const parameters = {
        command: host.script(script.replaceAll('SLEEP', host.sleep)),
        stop_timeout: '200ms',
      };
      t.match(await host.perform('start', parameters), { code: 0 });
      const before = await host.waitForSleepers(1);
      t.match(await host.perform('monitor', parameters), { code: 0 });
      t.match(await host.perform('start', parameters), { code: 0 });
      t.same(host.sleepers(), before, 'a second start changes nothing');
      const keeper = host.keeper();
      t.match(await host.perform('stop', parameters), { code: 0 });
      t.same(host.sleepers(), []);
      t.notOk(
        (await host.context.processes.info(keeper))?.isZombie === false,
        'the keeper has exited',
      );
      t.match(await host.perform('monitor', parameters), { code: 7 });
    });
  }
}

void t.test(
  'a service is reported as failed if its main process dies while others remain',
  async (t) => {
    const host = realHost(t);
    const parameters = { command: host.script(`${host.sleep} & echo ready; wait`) };
    await host.perform('start', parameters);
    const [worker] = await host.waitForSleepers(1);
    const pidFile = `${host.context.stateFolder}/service-web.pid`;
    process.kill(Number.parseInt(readFileSync(pidFile, 'utf8')), 'SIGKILL');
    const result = await eventuallyValue(
      'a failure',
      () => host.perform('monitor', parameters),
      ({ code }) => code !== 0,
    );
    t.match(result, {
      code: 1,
      reason: /signal 9 \(SIGKILL\): ready; process \d+ \(sleep\) still running/,
    });
    t.match(await findServiceProcess(host.context, { pidFile }), { pid: worker });
    await t.rejects(
      findServiceProcess({ ...host.context, task: 'monitor' }, { pidFile }),
      /SIGKILL/,
    );
    t.match(await host.perform('start', parameters), { code: 0 });
    t.not((await host.waitForSleepers(1))[0], worker, 'a start replaces the leftover processes');
  },
);

void t.test('a service is found after its state files are lost', async (t) => {
  const host = realHost(t, NO_CGROUP);
  const parameters = { command: host.script(`env -i setsid ${host.sleep} &`) };
  await host.perform('start', parameters);
  await host.waitForSleepers(1);
  writeFileSync(`${host.context.stateFolder}/service-web.pid`, 'garbage');
  t.match(await host.perform('monitor', parameters), { code: 0 });
  rmSync(host.context.stateFolder, { recursive: true });
  t.match(
    await host.perform('monitor', parameters),
    { code: 1 },
    'an uncertain state is reported as failed',
  );
  t.match(await host.perform('stop', parameters), { code: 0 });
  t.same(host.sleepers(), []);
});

for (const form of ['program', 'script', 'pidfile'] as const) {
  void t.test(`an instance that was started by hand is found and stopped: ${form}`, async (t) => {
    const host = realHost(t);
    const pidfile = `${host.directory}/own.pid`;
    const command = {
      program: () => host.sleep,
      script: () => host.script(`${host.sleep}; echo ended`),
      pidfile: () => host.script(`echo $$ >${pidfile}; exec ${host.sleep}`),
    }[form]();
    host.byHand(`exec ${command}`);
    const before = await host.waitForSleepers(1);
    t.match(await host.perform('monitor', { command, pidfile }), { code: 0 });
    t.match(await host.perform('start', { command, pidfile }), { code: 0 });
    t.same(host.sleepers(), before, 'no second copy is started');
    t.match(await host.perform('stop', { command, pidfile }), { code: 0 });
    t.same(host.sleepers(), []);
  });
}

void t.test('other processes are neither mistaken for the service nor stopped', async (t) => {
  const host = realHost(t);
  const command = host.sleep;
  await host.perform('start', { command }, 'other');
  t.match(
    await host.perform('monitor', { command }),
    { code: 7 },
    'another resource with the same command',
  );
  await host.perform('stop', { command });
  t.equal(host.sleepers().length, 1);
  await host.perform('stop', { command }, 'other');

  const pid = host.byHand(`cd ${host.directory}; exec ${command}`, { PORT: '1' });
  await host.waitForSleepers(1);
  const pidfile = `${host.directory}/stale.pid`;
  writeFileSync(pidfile, `${pid}\n`);
  for (const parameters of [
    { command: `${command} 1` },
    { command, match_command: 'false' },
    { command, env: 'PORT=2' },
    { command, directory: host.context.stateFolder },
    { command: 'cat', pidfile },
  ]) {
    t.match(await host.perform('monitor', parameters), { code: 7 }, JSON.stringify(parameters));
    t.match(await host.perform('stop', parameters), { code: 0 });
    t.same(host.sleepers(), [pid]);
  }
  t.ok(existsSync(pidfile), "another program's PID file is kept");
});

void t.test("another program's placeholder command is not the service", async (t) => {
  const host = realHost(t);
  const pid = host.byHand('exec sleep infinity');
  t.teardown(() => host.context.processes.signal(pid, 'SIGKILL'));
  await eventually('it runs', () => readFileSync(`/proc/${pid}/comm`, 'utf8') === 'sleep\n');
  t.match(await host.perform('monitor', { command: 'sleep infinity' }), { code: 7 });
});

void t.test('a service that release 0.2.0 started is adopted with its orphans', async (t) => {
  const host = realHost(t);
  const { stateFolder } = host.context;
  const command = host.script(`(setsid ${host.sleep} &); exec ${host.sleep}`);
  const env = { HA_RSCTMP: stateFolder, OCF_RESOURCE_INSTANCE: 'web', HOLDFAST_OP: '1' };
  const pid = host.byHand(`exec ${command}`, env);
  await host.waitForSleepers(2);
  // All services of that release share the daemon's session.
  const neighbor = host.byHand(`exec ${host.sleep}`, {
    ...env,
    OCF_RESOURCE_INSTANCE: 'db',
    HOLDFAST_OP: '2',
  });
  await host.waitForSleepers(3);
  const info = await host.context.processes.info(pid);
  writeFileSync(`${stateFolder}/service-web.pid`, `${pid} ${info?.startTime ?? ''}\n`);
  t.match(await host.perform('monitor', { command }), { code: 0 });
  t.match(await host.perform('stop', { command }), { code: 0 });
  t.same(host.sleepers(), [neighbor]);
});

void t.test('a stop works with invalid parameters, and finishes before its timeout', async (t) => {
  const host = realHost(t);
  await host.perform('start', { command: host.script(`trap "" TERM; ${host.sleep}`) });
  await host.waitForSleepers(1);
  const invalid = {
    command: "'",
    stop_signal: 'BANG',
    stop_timeout: '1h',
    CRM_meta_timeout: '1000',
  };
  await host.perform('stop', invalid);
  await host.waitForSleepers(0);
  t.match(await host.perform('stop', { stop_signal: 'BANG' }), { code: 0 });
});

void t.test('a suspended service is continued so that it can shut down cleanly', async (t) => {
  const host = realHost(t);
  const parameters = {
    command: host.script(`trap "echo clean; exit" TERM; ${host.sleep} & kill -STOP $$; wait`),
  };
  await host.perform('start', parameters);
  await host.waitForSleepers(1);
  await host.perform('stop', parameters);
  t.match(host.log(), /^clean$/m);
});

void t.test('without Perl, a start script is still stopped completely', async (t) => {
  const host = realHost(t, NO_PERL);
  const parameters = { command: host.script(`${host.sleep}; echo ended`) };
  t.match(await host.perform('start', parameters), { code: 0 });
  await host.waitForSleepers(1);
  t.match(await host.perform('stop', parameters), { code: 0 });
  t.same(host.sleepers(), []);
  const forking = { command: host.script(`setsid ${host.sleep} &`) };
  t.match(await host.perform('start', forking), { code: 1, reason: /daemonizes needs/ });
  await eventually('the daemon is stopped', () => host.sleepers().length === 0);
});

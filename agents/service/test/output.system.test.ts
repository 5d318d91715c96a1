/** Tests the service agent's log, its failure reasons, and the `user` parameter. */
import { existsSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { realHost } from './real-host.ts';

const MIB = 1024 * 1024;

void t.test('a failed start reports the cause', async (t) => {
  const host = realHost(t);
  const listenTwice = `const net = require("net"); net.createServer().listen("${host.directory}/s"); net.createServer().listen("${host.directory}/s")`;
  const table = [
    {
      command: host.script('echo one; echo two >&2; exit 3'),
      code: 1,
      reason: /exit code 3: one \| two$/,
    },
    {
      command: host.script('kill -SEGV $$'),
      code: 1,
      reason: /signal 11 \(SIGSEGV\) and no output$/,
    },
    {
      command: `${process.execPath} -e '${listenTwice}'`,
      code: 1,
      reason: /exit code 1: .*address already in use/,
    },
    { command: host.script(`${host.sleep} & exit 2`), code: 1, reason: /exit code 2/ },
    { command: '/no/such/program', code: 5, reason: /program could not be started: No such file/ },
    {
      command: host.script('#!/no/such/shell\n'),
      code: 5,
      reason: /interpreter \/no\/such\/shell does not exist/,
    },
    { command: host.script('#!/bin/sh\r\n'), code: 5, reason: /carriage return/ },
    {
      command: host.script(
        `printf 'Traceback (most recent call last):\\n  File "a.py", line 1, in f\\n    bind()\\nOSError: in use\\n'; exit 1`,
      ),
      code: 1,
      reason: /exit code 1: OSError: in use$/,
    },
    { command: 'PORT=80 true', code: 6, reason: /move PORT to the env parameter/ },
    { command: '/etc/passwd', code: 5, reason: /Permission denied/ },
    {
      command: 'true',
      directory: '/no/such',
      code: 5,
      reason: /directory \/no\/such: No such file/,
    },
  ];
  for (const { code, reason, ...parameters } of table) {
    t.match(await host.perform('start', parameters), { code, reason }, String(reason));
    t.same(host.sleepers(), []);
  }
});

void t.test('a pidfile that names an unrelated file does not destroy it', async (t) => {
  const host = realHost(t);
  const pidfile = `${host.directory}/web.conf`;
  writeFileSync(pidfile, '127.0.0.1 web\n');
  const parameters = { command: host.sleep, pidfile };
  for (const task of ['start', 'monitor', 'stop'])
    t.match(await host.perform(task, parameters), { code: 0 }, task);
  t.same(host.sleepers(), []);
  t.equal(readFileSync(pidfile, 'utf8'), '127.0.0.1 web\n');
});

void t.test('a missing monitor_command is reported in words', async (t) => {
  const host = realHost(t);
  await host.perform('start', { command: host.sleep });
  t.match(
    await host.perform('monitor', { command: host.sleep, monitor_command: 'no-such-check' }),
    {
      code: 0,
      warnings: [{ message: /no-such-check could not be started: no such file or directory$/i }],
    },
  );
});

void t.test('the monitor reports how a daemonized service ended', async (t) => {
  const host = realHost(t);
  const parameters = { command: host.script(`(${host.sleep}; echo lost the database; exit 4) &`) };
  await host.perform('start', parameters);
  for (const pid of await host.waitForSleepers(1)) process.kill(pid, 'SIGTERM');
  const result = await eventuallyValue(
    'the end',
    () => host.perform('monitor', parameters),
    ({ code }) => code !== 0,
  );
  t.match(result, { code: 7, reason: /exited with exit code 4: .*lost the database$/ });
});

void t.test('the log is private and bounded', async (t) => {
  const host = realHost(t);
  await host.perform('start', {
    command: host.script(`yes | head -c ${5 * MIB}; echo done; ${host.sleep}`),
  });
  await eventually('all output is logged', () => host.log().endsWith('done\n'));
  const log = `${host.context.stateFolder}/web.service.log`;
  for (const file of [log, `${log}.1`]) {
    t.ok(statSync(file).size <= MIB);
    t.equal(statSync(file).mode & 0o777, 0o600);
  }
  t.notOk(existsSync(`${log}.2`));
});

void t.test(
  'an unwritable log neither blocks the service nor hides the failure reason',
  async (t) => {
    const host = realHost(t);
    symlinkSync('/no/such', `${host.directory}/logs`);
    Object.assign(host.context, { logDirectory: `${host.directory}/logs` });
    const parameters = { command: host.script(`yes | head -c ${MIB}; echo last; exit 1`) };
    const started = await host.perform('start', parameters);
    const result =
      started.code === 0
        ? await eventuallyValue(
            'the end',
            () => host.perform('monitor', parameters),
            ({ code }) => code !== 0,
          )
        : started;
    t.match(result.reason, /exit code 1: .*last$/);
  },
);

void t.test('a service survives the death of its keeper, and logging resumes', async (t) => {
  const host = realHost(t);
  const parameters = {
    command: host.script(`${host.sleep}; echo later; touch ${host.directory}/wrote; ${host.sleep}`),
  };
  await host.perform('start', parameters);
  const sleepers = await host.waitForSleepers(1);
  for (const pid of [host.keeper(), ...sleepers]) process.kill(pid, 'SIGKILL');
  await eventually('the service has written', () => existsSync(`${host.directory}/wrote`));
  t.match(await host.perform('monitor', parameters), { code: 0 });
  await eventually('the output is logged', () => host.log().includes('later\n'));
  t.match(await host.perform('stop', parameters), { code: 0 });
  t.same(host.sleepers(), []);
});

void t.test('a start waits for monitor_command, and fails if it keeps failing', async (t) => {
  const host = realHost(t);
  const parameters = {
    command: host.script(`sleep 0.4; touch ready; ${host.sleep}`),
    directory: host.directory,
  };
  t.match(await host.perform('start', { ...parameters, monitor_command: 'test -e ready' }), {
    code: 0,
  });
  t.ok(existsSync(`${host.directory}/ready`));
  const hanging = { ...parameters, monitor_command: 'sleep 60', CRM_meta_timeout: '400' };
  t.match(await host.perform('start', hanging), { code: 1, reason: /^not ready after/ });
  t.match(await host.perform('monitor', hanging), {
    code: 1,
    reason: /did not finish within 320 ms/,
  });
});

for (const hidden of [/^$/, /\/perl$/]) {
  void t.test(
    `user= sets the groups and environment, with ${String(hidden)} hidden`,
    { skip: missing({ root: true }) },
    async (t) => {
      const host = realHost(t, hidden);
      // The test runs in its own mount namespace.
      const group = `${host.directory}/group`;
      writeFileSync(group, `${readFileSync('/etc/group', 'utf8')}holdfast-test:x:64123:nobody\n`);
      await host.context.run(['mount', '--bind', group, '/etc/group']);
      t.teardown(() => host.context.run(['umount', '/etc/group']));
      const command = host.script(
        `set -e; echo >/dev/stderr; echo $(id -u) $(id -G) $HOME $USER >who; ${host.sleep}`,
      );
      t.match(await host.perform('start', { command, user: '65534', directory: host.directory }), {
        code: 0,
      });
      await host.waitForSleepers(1);
      t.equal(
        readFileSync(`${host.directory}/who`, 'utf8'),
        '65534 65534 64123 /nonexistent nobody\n',
      );
    },
  );
}

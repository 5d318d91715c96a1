/** Tests that failure reasons, warnings, logs and alerts from one node are visible on the other. */
import { spawn } from 'node:child_process';
import {
  appendFileSync,
  chmodSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { stopProcess } from '@holdfast/harness/processes.js';
import t from 'tap';
import { ocfScript, startDaemonPair } from './support/pair.ts';

const SECRET = 'open-sesame';

void t.test('a two-node cluster reports the reasons for failures', async (t) => {
  const { cluster, crm, configure, waitFor, install } = await startDaemonPair(t);
  const flag = (name: string): string => join(cluster.directory, name);

  await t.test('a start that fails on both nodes', async (t) => {
    const start = `[ -e ${flag('fixed')} ] || { echo "pin $OCF_RESKEY_pin is rejected"; exit 1; }`;
    const monitor = `[ ! -e ${flag('lag')} ] || echo "holdfast-warning:lag:$OCF_RESKEY_pin is behind" >&2`;
    install('usr/lib/ocf/resource.d/t/app', ocfScript({ start, monitor }));
    await configure(
      `primitive app ocf:t:app params pin=${SECRET} op monitor interval=1s`,
      'location l app 10: hatwo',
    );
    const both =
      /app(_start_0)? failed on haone, hatwo: error \(last output: pin \*+ is rejected\)/;
    const advice = /Fix: correct the cause, then run: crm resource cleanup app\n/;
    t.match(await waitFor('haone', 'explain app', both), advice);
    t.match(await waitFor('haone', 'status', both), advice);
    const log = await crm('haone', 'resource log app --node hatwo');
    t.match(
      log.out,
      /^==> hatwo: app.agent.log <==\npin \*+ is rejected\n-- \S+ start .*: error\n/,
    );
    t.notMatch(`${cluster.node('haone').log()}${cluster.node('hatwo').log()}`, SECRET);
    t.match(await crm('haone', 'resource log app --node hathree'), {
      code: 105,
      err: 'no node hathree',
    });
    writeFileSync(flag('fixed'), '');
    await crm('haone', 'resource cleanup app');
    t.notMatch(await waitFor('haone', 'status', /app.*Started hatwo/), 'What Is Wrong');
    // No check can see this repair, so the cleanup does not make haone ready.
    await waitFor('haone', 'status', /NOT ready: app failed to start on haone/);
    const accepted = 'start-failed,unencrypted,fencing-disabled';
    await crm('haone', `--wait resource meta app set harmless-warnings ${accepted}`);
    await waitFor('haone', 'status simple', /^CLUSTER OK/);
  });

  await t.test('a warning', async (t) => {
    writeFileSync(flag('lag'), '');
    const warning = /app on hatwo is reporting a warning \(lag, active for \d+s\): \*+ is behind/;
    await waitFor('haone', 'status', /What Is Wrong/, warning);
    t.match(await crm('haone', 'cluster health --local'), { code: 1, out: warning });
    t.match((await crm('haone', 'explain app')).out, warning);
    t.equal(
      (await crm('haone', 'status simple')).out,
      'CLUSTER WARN: resource warning: app on hatwo (lag)\n',
    );
    rmSync(flag('lag'));
    await waitFor('haone', 'status simple', /^CLUSTER OK/);
  });

  await t.test('following a log on the other node, across a rotation', async (t) => {
    const path = join(cluster.node('hatwo').root, 'var/log/holdfast/resources/app.service.log');
    writeFileSync(path, 'one\n');
    const env = { ...process.env, HOLDFAST_ROOT: cluster.node('haone').root };
    const follower = spawn(process.execPath, [programPath('crm'), 'resource', 'log', 'app', '-f'], {
      env,
    });
    t.teardown(() => stopProcess(follower, 'SIGKILL'));
    let out = '';
    follower.stdout.on('data', (chunk: Buffer) => (out += chunk.toString()));
    await eventually('the old lines are printed', () => out.includes('one\n'));
    appendFileSync(path, `two ${SECRET}\n`);
    renameSync(path, `${path}.1`);
    writeFileSync(path, 'three\n');
    await eventually('the new file is read', () => out.includes('three\n'));
    t.match(out, /app.service.log <==\none\ntwo \*+\nthree\n$/);
  });

  await t.test('an alert whose directory is missing', async (t) => {
    await configure(`alert log alert_file select fencing to ${flag('events/log')}`);
    const failed = await crm('haone', 'alert test');
    t.match(failed, { code: 1, out: /on hatwo: FAILED: .*events does not exist/ });
    const shown =
      /alert log to \S+ failed on hatwo: .*does not exist.*\n.*then run: crm alert test log/;
    await waitFor('haone', 'status', shown);
    mkdirSync(flag('events'));
    chmodSync(flag('events'), 0o777);
    t.match(await crm('haone', 'alert test log'), { code: 0, out: /haone: sent\n.*hatwo: sent\n/ });
    t.match(readFileSync(flag('events/log'), 'utf8'), 'node hatwo is member (test alert)');
    await waitFor('haone', 'status simple', /^CLUSTER OK/);
  });
});

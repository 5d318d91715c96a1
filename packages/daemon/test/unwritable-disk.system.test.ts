/** Tests that real daemons keep running, warn and recover if their state directory or log is not writable. */
import { mkdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { waitForMembers } from '@holdfast/harness/membership.js';
import { stopProcess } from '@holdfast/harness/processes.js';
import type { Client } from '@holdfast/ipc';
import t from 'tap';

const CHANGE = { node: 'hatwo', value: 'x', lifetime: 'forever', user: 'test' } as const;

async function warningsOf(client: Client): Promise<string> {
  const answer = await client.call('cluster.status', {});
  return answer.ok ? answer.value.warnings.join('\n') : '';
}

void t.test(
  'a node with an unwritable state directory survives the loss of its peer, and recovers',
  async (t) => {
    const cluster = clusterFor(t);
    cluster.writeConf();
    const one = cluster.node('haone').start();
    const two = cluster.node('hatwo').start();
    const client = await cluster.node('hatwo').connect();
    const peer = await cluster.node('haone').connect();
    await waitForMembers(cluster.node('hatwo'), ['haone', 'hatwo'], { ignore: 'idle' });
    await eventuallyValue(
      'hatwo has the CIB',
      () => cluster.node('hatwo').cibFile(),
      (seen) => seen.includes('uname="hatwo"'),
    );

    const state = join(cluster.node('hatwo').root, 'var/lib/holdfast');
    renameSync(state, `${state}.away`);
    writeFileSync(state, 'not a directory');
    const refused = await client.call('node.attribute', { ...CHANGE, name: 'early' });
    t.match(refused, { ok: false, fault: { message: /hatwo could not store the change/ } });
    const said = /^hatwo cannot write its state: .+; fix: free space/m;
    await eventually('the node shows it', async () => said.test(await warningsOf(client)));
    await eventuallyValue(
      'its peer shows it too',
      () => warningsOf(peer),
      (seen) => said.test(seen),
    );
    t.equal((await warningsOf(client)).split('cannot write').length, 2, 'the node shows it once');
    rmSync(state);
    await eventuallyValue(
      'and shows when it is over',
      () => warningsOf(peer),
      (seen) => !said.test(seen),
    );
    renameSync(state, `${state}.second`);
    writeFileSync(state, 'not a directory');
    t.match(await client.call('node.attribute', { ...CHANGE, name: 'again' }), { ok: false });

    await stopProcess(one, 'SIGKILL');
    await waitForMembers(cluster.node('hatwo'), ['hatwo'], { ignore: 'idle' });
    t.equal(two.exitCode, null, 'the daemon is still running');
    t.match(await client.call('node.attribute', { ...CHANGE, name: 'alone' }), { ok: false });

    rmSync(state);
    await eventually('changes are taken again', async () => {
      const answer = await client.call('node.attribute', { ...CHANGE, name: 'late' });
      return answer.ok || answer;
    });
    await eventuallyValue(
      'all is well again',
      () => warningsOf(client),
      (seen) => !/cannot write/.test(seen),
    );
    // The change is acknowledged before its file is renamed to cib.xml.
    const recreated = await eventuallyValue(
      'cib.xml is recreated',
      () => cluster.node('hatwo').storedCib(),
      (seen) => seen !== '',
    );
    t.match(recreated, /late/, 'the recreated directory contains the current CIB');
  },
);

void t.test('a node does not start on an unwritable disk', (t) => {
  const cluster = clusterFor(t);
  cluster.node('haone').writeConf(cluster.conf());
  const state = join(cluster.node('haone').root, 'var/lib/holdfast');
  mkdirSync(state, { recursive: true });
  symlinkSync('/dev/full', join(state, 'probe'));
  const { code, stderr } = cluster.node('haone').startAndFail();
  t.equal(code, 74);
  t.match(stderr, /cannot use the state directory: ENOSPC.*mount the disk or free up space/);
  t.end();
});

void t.test('an unusable log path prevents startup', (t) => {
  const cluster = clusterFor(t);
  cluster.node('haone').writeConf(cluster.conf());
  const directory = join(cluster.node('haone').root, 'var/log');
  mkdirSync(dirname(directory), { recursive: true });
  writeFileSync(directory, 'a file');
  const { code, stderr } = cluster.node('haone').startAndFail();
  t.equal(code, 74);
  t.match(stderr, /holdfast\.log: cannot open the log file: .*remove whatever blocks this path/);
  t.notMatch(stderr, /\n\s+at /);
  t.end();
});

void t.test('a full log disk only drops lines, and SIGHUP reopens the log', async (t) => {
  const cluster = clusterFor(t);
  cluster.node('haone').writeConf(cluster.conf());
  const log = join(cluster.node('haone').root, 'var/log/holdfast/holdfast.log');
  mkdirSync(dirname(log), { recursive: true });
  symlinkSync('/dev/full', log);
  const one = cluster.node('haone').start();
  const client = await cluster.node('haone').connect();
  t.match(await warningsOf(client), /the log .* cannot be written: ENOSPC.*lost so far/);
  rmSync(log);
  one.kill('SIGHUP');
  const newsIn = (text: string): number => text.split('is unchanged; the key').length - 1;
  await eventuallyValue(
    'it writes into a new file',
    () => newsIn(cluster.node('haone').log()),
    (seen) => seen === 1,
  );
  t.match(
    cluster.node('haone').log(),
    /"event":"log-lost","msg":"\d+ lines were lost here: ENOSPC/,
  );
  t.notMatch(await warningsOf(client), /the log/);

  renameSync(log, `${log}.1`);
  one.kill('SIGHUP');
  await eventuallyValue(
    'a new file is begun',
    () => newsIn(cluster.node('haone').log()),
    (seen) => seen === 1,
  );
  t.equal(newsIn(readFileSync(`${log}.1`, 'utf8')), 1, 'the rotated file is no longer written');
  t.equal(one.exitCode, null);
});

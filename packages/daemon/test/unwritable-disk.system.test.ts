/** Tests that real daemons keep running, warn and recover if their state directory or log is not writable. */
import { mkdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import type { Client } from '@holdfast/ipc';
import t from 'tap';
import {
  cibOnDisk,
  clientOf,
  conf,
  endDaemon,
  logOf,
  newPlace,
  removePlace,
  rootOf,
  startAndFail,
  startDaemon,
  storedCib,
  writeConf,
} from './support/daemons.ts';

const CHANGE = { node: 'hatwo', value: 'x', lifetime: 'forever', user: 'test' } as const;

async function warningsOf(client: Client): Promise<string> {
  const answer = await client.call('cluster.status', {});
  return answer.ok ? answer.value.warnings.join('\n') : '';
}

function isQuorateWith(client: Client, members: readonly string[]): () => Promise<unknown> {
  return async () => {
    const answer = await client.call('cluster.status', {});
    if (!answer.ok) return answer;
    const { ring, quorum, dc } = answer.value;
    return (
      (quorum.quorate && dc !== null && ring.members.join() === members.join()) || {
        ring,
        quorum,
        dc,
      }
    );
  };
}

void t.test(
  'a node with an unwritable state directory survives the loss of its peer, and recovers',
  async (t) => {
    const place = newPlace();
    for (const name of ['haone', 'hatwo']) writeConf(place, name, conf(place));
    const one = startDaemon(place, 'haone');
    const two = startDaemon(place, 'hatwo');
    t.teardown(async () => {
      await Promise.all([endDaemon(one, 'SIGKILL'), endDaemon(two, 'SIGKILL')]);
      removePlace(place);
    });
    const client = await clientOf(place, 'hatwo');
    const peer = await clientOf(place, 'haone');
    await eventually('both are together', isQuorateWith(client, ['haone', 'hatwo']));
    await eventuallyValue(
      'hatwo has the CIB',
      () => cibOnDisk(place, 'hatwo'),
      (seen) => seen.includes('uname="hatwo"'),
    );

    const state = join(rootOf(place, 'hatwo'), 'var/lib/holdfast');
    renameSync(state, `${state}.away`);
    writeFileSync(state, 'no folder');
    const refused = await client.call('node.attribute', { ...CHANGE, name: 'early' });
    t.match(refused, { ok: false, fault: { message: /hatwo could not store the change/ } });
    t.match(await warningsOf(client), /this node cannot write its state/);
    const said = /^hatwo cannot write its state \(.+\); it keeps running/m;
    await eventuallyValue(
      'its peer shows it too',
      () => warningsOf(peer),
      (seen) => said.test(seen),
    );
    t.notMatch(await warningsOf(client), said, 'the node itself does not show a duplicate warning');
    rmSync(state);
    await eventuallyValue(
      'and shows when it is over',
      () => warningsOf(peer),
      (seen) => !said.test(seen),
    );
    renameSync(state, `${state}.second`);
    writeFileSync(state, 'no folder');
    t.match(await client.call('node.attribute', { ...CHANGE, name: 'again' }), { ok: false });

    await endDaemon(one, 'SIGKILL');
    await eventually('hatwo goes on alone', isQuorateWith(client, ['hatwo']));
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
    t.match(storedCib(place, 'hatwo'), /late/, 'the recreated directory contains the current CIB');
  },
);

void t.test('a node does not start on an unwritable disk', (t) => {
  const place = newPlace();
  writeConf(place, 'haone', conf(place));
  const state = join(rootOf(place, 'haone'), 'var/lib/holdfast');
  mkdirSync(state, { recursive: true });
  symlinkSync('/dev/full', join(state, 'probe'));
  const { code, said } = startAndFail(place, 'haone');
  t.equal(code, 74);
  t.match(said, /cannot use the state directory: ENOSPC.*mount the disk or free up space/);
  removePlace(place);
  t.end();
});

void t.test('an unusable log path prevents startup', (t) => {
  const place = newPlace();
  writeConf(place, 'haone', conf(place));
  const folder = join(rootOf(place, 'haone'), 'var/log');
  mkdirSync(dirname(folder), { recursive: true });
  writeFileSync(folder, 'a file');
  const { code, said } = startAndFail(place, 'haone');
  t.equal(code, 74);
  t.match(said, /holdfast\.log: cannot open the log file: .*remove whatever blocks this path/);
  t.notMatch(said, /\n\s+at /);
  removePlace(place);
  t.end();
});

void t.test('a full log disk only drops lines, and SIGHUP reopens the log', async (t) => {
  const place = newPlace();
  writeConf(place, 'haone', conf(place));
  const log = join(rootOf(place, 'haone'), 'var/log/holdfast/holdfast.log');
  mkdirSync(dirname(log), { recursive: true });
  symlinkSync('/dev/full', log);
  const one = startDaemon(place, 'haone');
  t.teardown(async () => {
    await endDaemon(one, 'SIGKILL');
    removePlace(place);
  });
  const client = await clientOf(place, 'haone');
  t.match(await warningsOf(client), /the log .* cannot be written: ENOSPC.*lost so far/);
  rmSync(log);
  one.kill('SIGHUP');
  const newsIn = (text: string): number => text.split('is unchanged; the key').length - 1;
  await eventuallyValue(
    'it writes into a new file',
    () => newsIn(logOf(place, 'haone')),
    (seen) => seen === 1,
  );
  t.match(logOf(place, 'haone'), /"event":"log-lost","msg":"\d+ lines were lost here: ENOSPC/);
  t.notMatch(await warningsOf(client), /the log/);

  renameSync(log, `${log}.1`);
  one.kill('SIGHUP');
  await eventuallyValue(
    'a new file is begun',
    () => newsIn(logOf(place, 'haone')),
    (seen) => seen === 1,
  );
  t.equal(newsIn(readFileSync(`${log}.1`, 'utf8')), 1, 'the rotated file is no longer written');
  t.equal(one.exitCode, null);
});

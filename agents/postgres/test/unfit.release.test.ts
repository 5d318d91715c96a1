/** Tests real servers that respond to the monitor, but could not serve their clients. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { OCF } from '@holdfast/agent';
import { missing } from '@holdfast/base/test/needs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import t, { type Test } from 'tap';
import {
  complaintsOf,
  fakeCluster,
  NODE_NAMES,
  type NodeName,
  RealPair,
  scoreOf,
} from './real-pair.js';

const skip = missing({ root: true, packages: ['postgresql'] });

const cluster = fakeCluster();
const sh = (script: string): unknown => execFileSync('sh', ['-ec', script], { stdio: 'pipe' });
const untilQuiet = (pair: RealPair): Promise<string> =>
  pair.monitorUntil(
    cluster,
    'the pair is healthy',
    (text) => text === '' && NODE_NAMES.every((node) => scoreOf(cluster, node)),
  );

/** Runs a monitor at a time when a write probe is due. */
async function monitor(pair: RealPair, node: NodeName): Promise<{ code: number; text: string }> {
  pair.skippedMs += 5000;
  const outcome = await pair.ask(cluster, node, 'monitor');
  return { code: outcome.code, text: complaintsOf(outcome) };
}

async function readOnlySetting(t: Test, pair: RealPair): Promise<void> {
  await pair.sql('hatwo', 'alter system set default_transaction_read_only = true');
  t.match(await monitor(pair, 'hatwo'), { code: OCF.ok, text: /^read-only/ });
  await pair.sql('hatwo', 'alter system reset default_transaction_read_only');
}

async function missingExtension(t: Test, pair: RealPair): Promise<void> {
  const preflight = async () => complaintsOf(await pair.ask(cluster, 'hatwo', 'preflight'));
  await pair.sql('haone', 'set synchronous_commit = remote_apply; create extension tcn');
  t.equal(await preflight(), '');
  const directory = `${await pair.sql('haone', "select setting from pg_config where name = 'SHAREDIR'")}/extension`;
  sh(`mount -t tmpfs none ${directory}`);
  t.equal(await preflight(), '', 'the primary lacks it too');
  writeFileSync(`${directory}/tcn.control`, '');
  t.match(await preflight(), /^module-missing: .* 1.0 of the extension tcn/);
  sh(`umount ${directory}`);
}

async function stalledStandby(t: Test, pair: RealPair): Promise<void> {
  const receiver = Number(await pair.sql('hatwo', 'select pid from pg_stat_wal_receiver'));
  process.kill(receiver, 'SIGSTOP');
  const commit = pair.sql('haone', 'create table sales as select 1');
  await pair.untilRecorded(cluster, 'hatwo', 'outdated');
  await commit;
  pair.logged.length = 0;
  await monitor(pair, 'haone');
  t.same(pair.logged, [], 'the standby is not added and dropped again');
  t.equal(await pair.sql('haone', 'show synchronous_standby_names'), '');
  process.kill(receiver, 'SIGCONT');
}

async function fullDisks(t: Test, pair: RealPair): Promise<void> {
  const filler = (node: NodeName): string => join(pair.folder, node, 'filler');
  for (const node of NODE_NAMES)
    sh(`fallocate -l $(($(stat -f -c '%a * %S' ${pair.data(node)}) - 500000)) ${filler(node)}`);
  await monitor(pair, 'hatwo');
  t.match(await monitor(pair, 'haone'), { code: OCF.promoted, text: /is full/ }, 'both are full');
  rmSync(filler('hatwo'));
  await monitor(pair, 'hatwo');
  t.match(await monitor(pair, 'haone'), { code: OCF.error, text: /is full/ });
  t.equal(scoreOf(cluster, 'haone'), undefined);
  rmSync(filler('haone'));
}

async function readOnlyDisk(t: Test, pair: RealPair): Promise<void> {
  const data = pair.data('haone');
  sh(`mount --bind -o ro ${data} ${data}`);
  await pair.monitorUntil(cluster, 'the primary yields', () => !scoreOf(cluster, 'haone'));
  for (const task of ['demote', 'stop', 'start']) await pair.must(cluster, 'haone', task);
  await pair.must(cluster, 'hatwo', 'promote');
  t.equal(await pair.sql('hatwo', 'insert into sales values (2); select count(*) from sales'), '2');
  t.match(await monitor(pair, 'haone'), { code: OCF.ok, text: /^disk-fault: .* is read-only/ });
  sh(`umount ${data}`);
}

async function runScenarios(t: Test): Promise<void> {
  const pair = new RealPair({ port: '5571', synchronous: 'true', replication_timeout: '3s' });
  const disks = NODE_NAMES.map((node) => join(pair.folder, node));
  sh('ip link set lo up');
  for (const disk of disks) {
    mkdirSync(disk);
    sh(`mount -t tmpfs -o size=300m none ${disk}`);
  }
  t.teardown(async () => {
    for (const node of NODE_NAMES) await pair.ask(cluster, node, 'stop');
    sh(`umount --lazy ${disks.join(' ')}`);
    await pair.close([]);
  });
  await pair.open();
  await pair.startBoth(cluster);
  await pair.must(cluster, 'haone', 'promote');
  await untilQuiet(pair);
  for (const scenario of [
    readOnlySetting,
    missingExtension,
    stalledStandby,
    fullDisks,
    readOnlyDisk,
  ]) {
    await t.test(scenario.name, (t) => scenario(t, pair));
    await untilQuiet(pair);
  }
}

/** The scenarios mount over PostgreSQL's installation, so they need their own namespaces even without the runner. */
async function runInNamespaces(t: Test): Promise<void> {
  const unshare = ['unshare', '--mount', '--net', '--pid', '--kill-child', '--mount-proc'];
  // The shell is the init process, which collects the servers that have exited.
  const shell = ['sh', '-c', '"$@" inside; exit', 'sh'];
  const node = [process.execPath, ...process.execArgv, import.meta.filename];
  const { code, out, err } = await runProgram([...unshare, ...shell, ...node]);
  t.equal(code, 0, 'every scenario passes', { out, err });
}

void t.test(
  'an unfit server',
  { skip },
  process.argv.includes('inside') ? runScenarios : runInNamespaces,
);

/** The agent finds its real server whatever happens to the data directory, and deletes nothing foreign. */
import { existsSync, readFileSync } from 'node:fs';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { ArchivingPair } from './archiving-pair.js';
import { PROBE } from './real-pair.js';

const skip = missing({ root: true, packages: ['postgresql'] });

function isRunning(pid: number): boolean {
  return existsSync(`/proc/${pid}`) && !readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z ');
}

const CHANGES = [
  ['renamed', 'mv main old', 'mv old main'],
  ['replaced by a copy', 'mv main old; cp -a old main || :', 'rm -r main; mv old main'],
  [
    'a link to another place',
    'mv main old; mkdir new; ln -s new main',
    'rm -r main new; mv old main',
  ],
  ['without postmaster.pid', 'rm main/postmaster.pid', ':'],
] as const;

void t.test('the identity of the server', { skip }, async (t) => {
  const pair = new ArchivingPair({ synchronous: 'true', port: '5583' });
  const { cluster } = pair;
  await pair.setUp(t);
  const restart = async (): Promise<void> => {
    await pair.must(cluster, 'haone', 'start');
    await pair.untilScored('haone');
    await pair.must(cluster, 'haone', 'promote');
    await pair.untilComplete();
  };

  for (const [name, change, undo] of CHANGES)
    await t.test(`the data directory is ${name}`, async (t) => {
      const pid = pair.serverPid('haone');
      await pair.shell(`cd haone; ${change}`);
      t.match(await pair.ask(cluster, 'haone', 'monitor', PROBE), { code: 1, reason: /moved/ });
      await pair.must(cluster, 'haone', 'stop');
      t.notOk(isRunning(pid));
      await pair.shell(`cd haone; ${undo}`);
      await restart();
    });

  await t.test('an orphaned backend in a renamed directory is stopped', async (t) => {
    const sql = "select pid from pg_stat_activity where backend_type = 'walwriter'";
    const orphan = Number(await pair.sql('haone', sql));
    process.kill(orphan, 'SIGSTOP');
    process.kill(pair.serverPid('haone'), 'SIGKILL');
    await pair.shell('mv haone/main haone/old');
    await pair.must(cluster, 'haone', 'stop');
    t.notOk(isRunning(orphan));
    await pair.shell('mv haone/old haone/main');
  });

  await t.test('a PID file that names another server identifies nothing', async (t) => {
    await pair.shell('cp hatwo/main/postmaster.pid haone/main');
    const other = pair.serverPid('hatwo');
    t.match(await pair.ask(cluster, 'haone', 'monitor', PROBE), { code: 7 });
    await restart();
    t.ok(isRunning(other));
  });

  await t.test('a server whose programs were removed is found and stopped', async (t) => {
    const pid = pair.serverPid('haone');
    const removed = { bindir: `${pair.folder}/removed` };
    t.match(await pair.ask(cluster, 'haone', 'monitor', { ...removed, ...PROBE }), { code: 8 });
    t.match(await pair.ask(cluster, 'haone', 'stop', removed), { code: 0 });
    t.notOk(isRunning(pid));
    await restart();
  });

  await t.test('a new copy keeps dumps, and the WAL of a database that was moved', async (t) => {
    await pair.must(cluster, 'hatwo', 'stop');
    await pair.shell(`cd hatwo; mv main/pg_wal wal; ln -s $PWD/wal main/pg_wal; echo $PWD/wal >main.waldir
      mv main old; mkdir wal/dumps; echo rows >wal/dumps/monday.sql`);
    const segments = await pair.shell('cd hatwo/wal; cksum 0*');
    await pair.must(cluster, 'hatwo', 'start');
    t.match(await pair.untilComplete(), /moved-aside: .*holdfast-saved/);
    t.equal(await pair.shell('cat hatwo/wal/dumps/monday.sql'), 'rows');
    t.equal(await pair.shell('cd hatwo/wal/holdfast-saved-*; cksum 0*'), segments);
  });

  await t.test('a rewind keeps foreign files', async (t) => {
    await pair.shell('cd haone/main; echo a >a.sql; echo b >pg_wal/b.sql');
    await pair.must(cluster, 'hatwo', 'promote');
    await pair.must(cluster, 'haone', 'demote');
    await pair.untilComplete();
    t.match(pair.logged.join('\n'), 'haone info: rewinding');
    t.equal(await pair.shell('cd haone/main; cat a.sql holdfast-saved-*/b.sql'), 'a\nb');
  });
});

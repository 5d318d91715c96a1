/** What is done to the data of a server that went on alone, with programs that are not PostgreSQL's. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '@holdfast/base/test/run-program.js';
import t, { type Test } from 'tap';
import { type PostgresRejoin, rejoinPostgresLines } from '#src/rejoin.js';
import { startPostgresLines } from '#src/server.js';
import type { PostgresSettings, PostgresWorld } from '#src/world.js';

type Programs = Readonly<Record<'psql' | 'pg_rewind' | 'pg_basebackup', string>>;

/** The database, and scripts in the place of the programs; `$DATA` is its folder. */
class Bench {
  readonly folder: string;
  readonly data: string;

  constructor(t: Test, programs: Partial<Programs>) {
    this.folder = t.testdir({ bin: {}, main: { PG_VERSION: '15', pg_tblspc: {}, base: 'own' } });
    this.data = join(this.folder, 'main');
    const all: Programs = { psql: 'exit 0', pg_rewind: 'exit 0', pg_basebackup: 'exit 1' };
    for (const [name, script] of Object.entries({ ...all, ...programs }))
      writeFileSync(join(this.folder, 'bin', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }

  /** Answers with the exit code. */
  async rejoin(more: Partial<PostgresRejoin> = {}): Promise<number | null> {
    const settings: PostgresSettings = {
      ...{ data: this.data, binaries: join(this.folder, 'bin'), configFile: undefined },
      ...{ logFile: `${this.data}.log`, port: 5432, user: 'postgres', password: undefined },
      ...{
        isSynchronous: false,
        maxLagBytes: 0,
        createsHere: false,
        keepsDiverged: true,
        stopMs: 0,
      },
      addresses: new Map<string, string>(),
    };
    const asked: PostgresRejoin = { source: 'host=hatwo', method: 'rewind', saveTo: undefined };
    const lines = rejoinPostgresLines({ settings }, { ...asked, ...more });
    const env = { ...process.env, DATA: this.data };
    return (await runProgram(['sh', '-e', '-c', lines.join('\n')], { env })).code;
  }
}

void t.test('what is saved has its own log and tablespaces', async (t) => {
  const rewind = 'echo new >"$DATA/pg_wal/1"; echo new >"$DATA/pg_tblspc/16385/table"';
  const bench = new Bench(t, { pg_rewind: rewind });
  for (const [place, link, file] of [
    ['wal disk', 'pg_wal', '1'],
    ['space', 'pg_tblspc/16385', 'table'],
  ] as const) {
    mkdirSync(join(bench.folder, place));
    writeFileSync(join(bench.folder, place, file), 'committed alone');
    symlinkSync(join(bench.folder, place), join(bench.data, link));
  }
  const saveTo = `${bench.data}.saved/1-0-3000148`;
  t.equal(await bench.rejoin({ saveTo }), 0);
  t.equal(readFileSync(join(bench.data, 'pg_wal/1'), 'utf8'), 'new\n');
  for (const path of ['base', 'pg_wal/1', 'pg_tblspc/16385/table'])
    t.equal(
      readFileSync(join(saveTo, 'data', path), 'utf8'),
      path === 'base' ? 'own' : 'committed alone',
      path,
    );
  t.notOk(existsSync(`${bench.data}.incomplete`));
});

void t.test('a new copy has the tablespaces where they were', async (t) => {
  // The real one insists on an empty folder, too.
  const copy = `for word; do case $word in --tablespace-mapping=*) to="\${word##*=}" ;; esac; done
test ! -e "$to"
mkdir -p "$to/PG_15" "$DATA.copy/pg_tblspc"
echo new >"$to/PG_15/table"
ln -s "$to" "$DATA.copy/pg_tblspc/16385"`;
  const bench = new Bench(t, { psql: 'echo "$DATA space"', pg_basebackup: `set -e\n${copy}` });
  const place = `${bench.data} space`;
  for (const folder of ['PG_15', 'copy']) mkdirSync(join(place, folder), { recursive: true });
  writeFileSync(join(place, 'PG_15', 'old table'), 'old');
  t.equal(await bench.rejoin({ method: 'copy' }), 0);
  t.same(readdirSync(place), ['PG_15']);
  t.same(readdirSync(join(place, 'PG_15')), ['table']);
  t.equal(readFileSync(join(bench.data, 'pg_tblspc/16385/PG_15/table'), 'utf8'), 'new\n');
  t.notOk(existsSync(join(bench.data, 'base')), 'the old data is gone');
  t.notOk(existsSync(`${bench.data}.incomplete`));
});

void t.test('a primary that is gone before anything was changed leaves whole data', async (t) => {
  const gone = new Bench(t, { psql: 'exit 2', pg_rewind: 'exit 1' });
  t.not(await gone.rejoin(), 0);
  t.notOk(existsSync(`${gone.data}.incomplete`), 'it can be promoted');
  const cut = new Bench(t, { pg_rewind: 'exit 1' });
  t.not(await cut.rejoin(), 0);
  t.ok(existsSync(`${cut.data}.incomplete`), 'pg_rewind may have done half of it');
});

void t.test('a job starts the server again while a dead one holds its lock', async (t) => {
  const starts = async (status: string): Promise<string> => {
    const { folder, data } = new Bench(t, {});
    const pgCtl = `[ "$1" = start ] || exit ${status}\necho >>"$0.starts"\n[ "$(wc -l <"$0.starts")" = 3 ]`;
    writeFileSync(join(folder, 'bin/pg_ctl'), `#!/bin/sh\n${pgCtl}\n`, { mode: 0o755 });
    const settings = { data, binaries: join(folder, 'bin'), logFile: `${data}.log`, port: 5432 };
    const lines = startPostgresLines({ node: 'haone', settings } as PostgresWorld);
    t.equal((await runProgram(['sh', '-e', '-c', lines.join('\n')])).code, 0);
    return readFileSync(join(folder, 'bin/pg_ctl.starts'), 'utf8');
  };
  t.equal((await starts('3')).length, 3, 'until it runs');
  t.equal((await starts('0')).length, 1, 'one that still recovers is left alone');
});

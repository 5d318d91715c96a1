/** Tests how the rejoin script handles the data of a diverged server, using stubs for the PostgreSQL programs. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '@holdfast/base/test/run-program.js';
import t, { type Test } from 'tap';
import { type PostgresRejoin, rejoinPostgresLines } from '#src/data/rejoin-script.js';
import { startPostgresLines } from '#src/server/start-script.js';
import type { PostgresSettings, PostgresWorld } from '#src/world.js';

type Programs = Readonly<
  Record<'psql' | 'pg_rewind' | 'pg_basebackup' | 'pg_controldata' | 'postgres', string>
>;

/** A data directory, with stub scripts in place of the PostgreSQL programs. `$DATA` is the path of the directory. */
class Bench {
  readonly folder: string;
  readonly data: string;

  constructor(t: Test, programs: Partial<Programs>) {
    this.folder = t.testdir({ bin: {}, main: { PG_VERSION: '15', pg_tblspc: {}, base: 'own' } });
    this.data = join(this.folder, 'main');
    const all: Programs = {
      psql: 'exit 0',
      pg_rewind: 'exit 0',
      pg_basebackup: 'exit 1',
      pg_controldata: 'echo state: shut down',
      postgres: 'echo off',
    };
    for (const [name, script] of Object.entries({ ...all, ...programs }))
      writeFileSync(join(this.folder, 'bin', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }

  /** Runs the rejoin script and returns its exit code. */
  async rejoin(more: Partial<PostgresRejoin> = {}): Promise<number | null> {
    const settings = { data: this.data, binaries: join(this.folder, 'bin') } as PostgresSettings;
    const asked: PostgresRejoin = {
      ...{ source: 'host=hatwo', method: 'rewind' },
      ...{ save: undefined, keepsConfiguration: true },
    };
    const lines = rejoinPostgresLines({ settings }, { ...asked, ...more });
    const PATH = `${settings.binaries}:${process.env['PATH'] ?? ''}`;
    const env = { ...process.env, PATH, DATA: this.data };
    return (await runProgram(['sh', '-e', '-c', lines.join('\n')], { env })).code;
  }
}

void t.test('saved data has its own copy of the WAL and tablespaces', async (t) => {
  const rewind =
    'echo new >"$DATA/pg_wal/00000002.history"; echo new >"$DATA/pg_tblspc/16385/PG_15_1"';
  const bench = new Bench(t, { pg_rewind: rewind });
  for (const [place, link, file] of [
    ['wal disk', 'pg_wal', '00000002.history'],
    ['space', 'pg_tblspc/16385', 'PG_15_1'],
  ] as const) {
    mkdirSync(join(bench.folder, place));
    writeFileSync(join(bench.folder, place, file), 'committed alone');
    symlinkSync(join(bench.folder, place), join(bench.data, link));
  }
  const saveTo = `${bench.data}.saved/1-0-3000148`;
  t.equal(await bench.rejoin({ save: { directory: saveTo } }), 0);
  t.equal(readFileSync(join(bench.data, 'pg_wal/00000002.history'), 'utf8'), 'new\n');
  for (const path of ['base', 'pg_wal/00000002.history', 'pg_tblspc/16385/PG_15_1'])
    t.equal(
      readFileSync(join(saveTo, 'data', path), 'utf8'),
      path === 'base' ? 'own' : 'committed alone',
      path,
    );
  t.notOk(existsSync(`${bench.data}.incomplete`));
});

for (const [fault, program, script] of [
  ['differs', 'cp', '/bin/cp "$@" && echo wrong >"$4/base"'],
  ['cannot be read back', 'cksum', '[ $# = 0 ] && exec /usr/bin/cksum'],
] as const)
  void t.test(`the data is not rewound if its saved copy ${fault}`, async (t) => {
    const bench = new Bench(t, { pg_rewind: 'echo rewound >"$DATA/base"' });
    writeFileSync(join(bench.folder, 'bin', program), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    const directory = `${bench.data}.saved/1-0-3000148`;
    t.equal(await bench.rejoin({ save: { directory } }), 1);
    t.equal(readFileSync(join(bench.data, 'base'), 'utf8'), 'own');
    t.same(readdirSync(directory), []);
  });

void t.test(
  'a new copy keeps the tablespace locations and the backups of the administrator',
  async (t) => {
    // The real pg_basebackup also requires an empty directory.
    const copy = `for word; do case $word in --tablespace-mapping=*) to="\${word##*=}" ;; esac; done
test ! -e "$to"
mkdir -p "$to/PG_15_1" "$DATA.holdfast-copy/pg_tblspc"
echo new >"$to/PG_15_1/table"
ln -s "$to" "$DATA.holdfast-copy/pg_tblspc/16385"`;
    const bench = new Bench(t, { psql: 'echo "$DATA space"', pg_basebackup: `set -e\n${copy}` });
    const place = `${bench.data} space`;
    for (const directory of ['PG_15_1', 'copy', 'holdfast-copy'])
      mkdirSync(join(place, directory), { recursive: true });
    writeFileSync(join(place, 'PG_15_1', 'old table'), 'old');
    symlinkSync(place, join(bench.data, 'pg_tblspc/16385'));
    const backups = [`${bench.data}.old`, `${bench.data}.copy`];
    for (const backup of backups) mkdirSync(backup);
    t.equal(await bench.rejoin({ method: 'copy' }), 0);
    t.same(backups.filter(existsSync), backups);
    t.same(readdirSync(place).sort(), ['PG_15_1', 'copy']);
    t.same(readdirSync(join(place, 'PG_15_1')), ['table']);
    t.equal(readFileSync(join(bench.data, 'pg_tblspc/16385/PG_15_1/table'), 'utf8'), 'new\n');
    t.notOk(existsSync(join(bench.data, 'base')), 'the old data is gone');
    renameSync(bench.data, `${bench.data}.moved`);
    writeFileSync(join(place, 'PG_15_1/table'), 'moved');
    t.equal(await bench.rejoin({ method: 'copy' }), 0);
    const aside = readdirSync(place).find((name) => name.startsWith('holdfast-saved')) ?? '';
    t.equal(readFileSync(join(place, aside, 'PG_15_1/table'), 'utf8'), 'moved');
    t.notOk(existsSync(`${bench.data}.incomplete`));
  },
);

void t.test(
  'the data stays intact if the primary is lost before anything was changed',
  async (t) => {
    const gone = new Bench(t, { psql: 'exit 2', pg_rewind: 'exit 1' });
    t.not(await gone.rejoin(), 0);
    t.notOk(existsSync(`${gone.data}.incomplete`), 'the server can still be promoted');
    const cut = new Bench(t, { pg_rewind: 'exit 1' });
    t.not(await cut.rejoin(), 0);
    t.ok(existsSync(`${cut.data}.incomplete`), 'pg_rewind may have partially modified the data');
  },
);

void t.test('a job retries the start while a dead server still holds the lock', async (t) => {
  const starts = async (status: string): Promise<string> => {
    const control =
      'for name in connections worker_processes wal_senders prepared_xacts locks_per_xact; do echo "max_$name setting: 1"; done';
    const { folder, data } = new Bench(t, { pg_controldata: control, postgres: 'echo 1' });
    const pgCtl = `[ "$1" = start ] || exit ${status}\necho >>"$0.starts"\n[ "$(wc -l <"$0.starts")" = 3 ]`;
    writeFileSync(join(folder, 'bin/pg_ctl'), `#!/bin/sh\n${pgCtl}\n`, { mode: 0o755 });
    const settings = { data, binaries: join(folder, 'bin'), logFile: `${data}.log`, port: 5432 };
    const lines = startPostgresLines({ node: 'haone', settings } as PostgresWorld);
    t.equal(
      (await runProgram(['sh', '-e', '-c', ['sleep() { :; }', ...lines].join('\n')])).code,
      0,
    );
    return readFileSync(join(folder, 'bin/pg_ctl.starts'), 'utf8');
  };
  t.equal((await starts('3')).length, 3, 'retries until the server runs');
  t.equal((await starts('0')).length, 1, 'a server that is still in recovery is not started again');
});

/** A pg_basebackup that writes one file to the data directory and one to the WAL directory. */
const BASEBACKUP = `set -e
for word; do case $word in --pgdata=*) to="\${word#*=}" ;; --waldir=*) wal="\${word#*=}" ;; esac; done
mkdir -p "$to" "\${wal:=$to/pg_wal}"
[ -e "$to/pg_wal" ] || ln -s "$wal" "$to/pg_wal"
echo new >"$wal/2"; echo primary >"$to/postgresql.conf"; echo 15 >"$to/PG_VERSION"`;

void t.test(
  "a new copy keeps the WAL disk, a linked pgdata and the node's configuration",
  async (t) => {
    const bench = new Bench(t, { pg_basebackup: BASEBACKUP });
    const [real, wal] = [join(bench.folder, 'real'), join(bench.folder, 'wal')];
    renameSync(bench.data, real);
    symlinkSync(real, bench.data);
    mkdirSync(join(wal, 'lost+found'), { recursive: true });
    writeFileSync(join(wal, '000000010000000000000001'), 'old');
    symlinkSync(wal, join(real, 'pg_wal'));
    writeFileSync(join(real, 'postgresql.conf'), 'own');
    t.equal(await bench.rejoin({ method: 'copy' }), 0);
    t.equal(readlinkSync(bench.data), real);
    t.equal(readlinkSync(join(real, 'pg_wal')), wal);
    t.same(readdirSync(wal), ['2', 'lost+found']);
    t.same(readdirSync(real), ['PG_VERSION', 'pg_wal', 'postgresql.conf', 'standby.signal']);
    t.equal(readFileSync(join(real, 'postgresql.conf'), 'utf8'), 'own');
  },
);

void t.test('nothing is copied while the WAL disk is not mounted', async (t) => {
  const bench = new Bench(t, { pg_basebackup: BASEBACKUP });
  symlinkSync(join(bench.folder, 'unmounted/wal'), join(bench.data, 'pg_wal'));
  t.equal(await bench.rejoin({ method: 'copy' }), 1);
  t.ok(existsSync(join(bench.data, 'base')));
  t.notOk(existsSync(`${bench.data}.incomplete`));
});

void t.test('WAL that was not archived yet is archived before the rewind', async (t) => {
  const postgres = `case "$*" in *archive_mode) echo on ;; *) echo 'cp %p ../%f.100%%' ;; esac`;
  const bench = new Bench(t, { postgres, pg_rewind: 'rm -r "$DATA/pg_wal"' });
  mkdirSync(join(bench.data, 'pg_wal/archive_status'), { recursive: true });
  for (const name of ['0000000100000000000000A1', 'archive_status/0000000100000000000000A1.ready'])
    writeFileSync(join(bench.data, 'pg_wal', name), 'segment');
  t.equal(await bench.rejoin(), 0);
  t.equal(readFileSync(join(bench.folder, '0000000100000000000000A1.100%'), 'utf8'), 'segment');
});

void t.test('only the newest save of unconfirmed commits is kept', async (t) => {
  const bench = new Bench(t, {});
  const saved = `${bench.data}.saved`;
  for (const name of ['1-0-1', '2-0-1-unconfirmed'])
    mkdirSync(join(saved, name), { recursive: true });
  const save = { directory: join(saved, '3-0-1-unconfirmed'), unconfirmedFrom: '03' };
  t.equal(await bench.rejoin({ save }), 0);
  t.same(readdirSync(saved), ['1-0-1', '3-0-1-unconfirmed']);
  t.ok(existsSync(join(save.directory, 'data/base')));
});

void t.test('foreign files and earlier saves survive', async (t) => {
  const bench = new Bench(t, { pg_basebackup: BASEBACKUP, pg_rewind: 'rm -r "$DATA"/pg_wal/*' });
  const foreign = [
    'wal/dumps',
    'main/my dumps',
    'main/.ssh',
    'main.config',
    'main.saved/my-unconfirmed',
  ].map((path) => join(bench.folder, path));
  const saved = `${bench.data}.saved`;
  for (const path of [...foreign, `${saved}/1-0-1/data/first`])
    mkdirSync(path, { recursive: true });
  symlinkSync(join(bench.folder, 'wal'), join(bench.data, 'pg_wal'));
  t.equal(await bench.rejoin({ save: { directory: `${saved}/1-0-1` } }), 0);
  t.equal(
    await bench.rejoin({
      save: { directory: `${saved}/2-0-1-unconfirmed`, unconfirmedFrom: '02' },
    }),
    0,
  );
  t.same(foreign.filter(existsSync), foreign);
  t.ok(readdirSync(saved).some((name) => existsSync(join(saved, name, 'data/first'))));
});

void t.test('the mark of an interrupted rewind does not apply to another database', async (t) => {
  const bench = new Bench(t, { pg_rewind: 'exit 1' });
  for (const method of ['rewind', 'copy'] as const) await bench.rejoin({ method });
  t.notOk(existsSync(`${bench.data}.saved`));
  renameSync(bench.data, `${bench.data}.broken`);
  mkdirSync(bench.data);
  writeFileSync(join(bench.data, 'PG_VERSION'), '15');
  await bench.rejoin({ method: 'copy' });
  t.ok(existsSync(`${bench.data}.saved/database-unknown/data/PG_VERSION`));
});

/** Tests what the cluster finds out about the servers of other projects' PostgreSQL agents. */
import t from 'tap';
import { postgresServerOf } from '#src/postgres-servers.js';
import { Inspection } from '#src/preflight/inspection.js';
import { examinePafReplication } from '#src/preflight/paf.js';
import { findDebianUnits } from '#src/systemd/guards/databases.js';
import { place, request } from './preflight/support.ts';
import { operation } from './support.ts';

void t.test("only Debian's unit for the same data is guarded", async (t) => {
  const { directory, sh } = place(t);
  sh(`mkdir -p 15/main 15/other
    echo "data_directory = '/srv/main/'" >15/main/postgresql.conf
    echo "data_directory = '/srv/other'" >15/other/postgresql.conf`);
  const main = ['postgresql@15-main.service'];
  for (const [type, parameters, units] of [
    ['pgsqlms', { pgdata: '/srv/main' }, main],
    ['pgsqlms', { pgdata: `${directory}/15/main`, datadir: '/srv/link' }, main],
    ['pgsql', { pgdata: '/srv/main/', pgctl: '/usr/lib/postgresql/15/bin/pg_ctl' }, main],
    ['pgsql', { pgdata: '/srv/third' }, []],
    ['pgsql', { pgdata: '/srv/main', pgctl: '/usr/local/bin/wrapper' }, undefined],
  ] as const) {
    const server = postgresServerOf(operation(`ocf:heartbeat:${type}`, 'start').agent, parameters);
    t.same(server && (await findDebianUnits(server, directory)), units);
  }
});

void t.test('a PAF database without a synchronous standby is not ready', async (t) => {
  const { directory, sh } = place(t);
  const problems = async (): Promise<unknown> => {
    const parameters = { pgdata: directory, start_opts: `-c config_file=${directory}/own.conf` };
    const op = { ...operation('ocf:heartbeat:pgsqlms', 'preflight'), parameters };
    const inspection = new Inspection(request({ op }), {
      run: () => Promise.resolve({ code: 0, stdout: '', stderr: '', failure: undefined }),
      ...{ env: {}, signal: new AbortController().signal, processesOf: () => [] },
      mayBeRunning: () => false,
    });
    await examinePafReplication(inspection);
    return inspection.problems;
  };
  sh(`echo "#synchronous_standby_names = ''" >own.conf`);
  t.match(await problems(), [{ code: 'asynchronous-replication', message: /harmless-warnings/ }]);
  sh(`echo "synchronous_standby_names = '*'" >postgresql.auto.conf`);
  t.same(await problems(), []);
});

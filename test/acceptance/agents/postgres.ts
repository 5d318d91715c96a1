/**
 * PostgreSQL setup for the pgsql agent: a separate data directory on a machine, and the agent parameters for Debian's
 * paths.
 */
import type { MachineName, Machines } from '@holdfast/harness/machines.js';

export const POSTGRES_HOME = '/var/lib/postgresql';
const BINARIES = '$(ls -d /usr/lib/postgresql/*/bin | tail -1)';

const SETTINGS = `listen_addresses = '*'
unix_socket_directories = '/run/postgresql'
shared_buffers = 16MB
wal_level = replica
hot_standby = on
wal_keep_size = 64
wal_receiver_status_interval = 2
restart_after_crash = off
archive_mode = on
archive_command = 'cp %p ${POSTGRES_HOME}/archive/%f'`;

const ACCESS = `host all all 10.78.0.0/24 trust
host replication all 10.78.0.0/24 trust`;

/** Creates a new database cluster in the directory `data`. */
export async function createDatabase(
  machines: Machines,
  on: MachineName,
  data: string,
): Promise<void> {
  await machines.must(
    on,
    `install -d -o postgres -g postgres $(dirname ${data}) && cd / &&
runuser -u postgres -- ${BINARIES}/initdb --auth=trust --no-sync ${data} >/dev/null &&
cat >>${data}/postgresql.conf <<'END' && cat >>${data}/pg_hba.conf <<'END'
${SETTINGS}
END
${ACCESS}
END`,
  );
}

/** Returns the parameters that every configuration of the agent needs on Debian. */
export async function postgresParameters(machines: Machines, data: string): Promise<string> {
  const binaries = await machines.must('haone', `echo ${BINARIES}`);
  return [
    `pgctl=${binaries}/pg_ctl psql=/usr/bin/psql pgdata=${data} config=${data}/postgresql.conf`,
    `socketdir=/run/postgresql logfile=${POSTGRES_HOME}/log`,
  ].join(' ');
}

/** Runs a single-value query from a client outside the cluster. Returns the value, or undefined if the query fails. */
export async function queryPostgres(
  machines: Machines,
  host: string,
  sql: string,
): Promise<string | undefined> {
  const connection = `host=${host} user=postgres dbname=postgres connect_timeout=2`;
  const { code, said } = await machines.runOutside(
    `psql --no-psqlrc --tuples-only --no-align --quiet --dbname='${connection}' --command="${sql}"`,
  );
  return code === 0 ? said : undefined;
}

/** Recognizes the programs that are known to keep data on their host. */
import { ownValue } from '../data/own-value.ts';

/** The directories in /var/lib and in /etc, by the name of a unit or a program. */
const DATABASES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    ['redis', 'valkey', 'keydb', 'etcd', 'influxdb', 'rabbitmq', 'couchdb', 'cassandra']
      .concat(
        'clickhouse',
        'elasticsearch',
        'opensearch',
        'neo4j',
        'mosquitto',
        'prometheus',
        'grafana',
      )
      .map((name) => [name, name]),
  ),
  ...Object.fromEntries(
    ['mariadb', 'mariadbd', 'mysql', 'mysqld', 'mysqld_safe'].map((name) => [name, 'mysql']),
  ),
  ...{ postgresql: 'postgresql', postgres: 'postgresql', pg_ctl: 'postgresql' },
  ...{ mongod: 'mongodb', mongodb: 'mongodb', influxd: 'influxdb', slapd: 'ldap' },
};
/** The finding about a database without a replicated disk. A recipe accepts it if the user has. */
export const LOCAL_DATA = 'local-data';
/** These are also the names of clients, which a service's script may call. */
const CLIENTS = ['mysql', 'mariadb'];

/** Returns the databases that a unit or an agent with the name `id`, or these command lines, would run. */
export function knownDatabases(id: string, commands: string): readonly string[] {
  const programs =
    commands.match(/(?<=(?:^|[;&] |\bexec |\s-c )\s*['"]?(?:\S*\/)?)[\w-]+(?=[\s'"]|$)/gm) ?? [];
  const names = [id, ...programs.filter((name) => !CLIENTS.includes(name))];
  return [
    ...new Set(
      names.flatMap(
        (name) => ownValue(DATABASES, name.replace(/(-server|-\d+)?([.@].*)?$/, '')) ?? [],
      ),
    ),
  ];
}

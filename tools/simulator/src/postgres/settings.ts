/** The settings of a simulated server, from its defaults, its files and its command line. */
import type { PostgresDesign } from '../scenario/postgres.ts';
import { DATA } from './data.ts';
import { configFileOf } from './installation.ts';

type Configured = {
  readonly files: Map<string, string>;
  readonly site: { readonly design: PostgresDesign };
};

export type Settings = Readonly<Record<string, string>>;

export const ALTERED_FILE = `${DATA}/postgresql.auto.conf`;
export const AGENT_FILE = `${DATA}.holdfast.conf`;

const DEFAULTS: Settings = {
  ...{ primary_conninfo: '', primary_slot_name: '', synchronous_standby_names: '' },
  ...{ cluster_name: '', config_file: `${DATA}/postgresql.conf`, synchronous_commit: 'on' },
  ...{ listen_addresses: '*', hba_file: `${DATA}/pg_hba.conf`, data_directory: DATA },
  ...{ max_wal_senders: '10', fsync: 'on', full_page_writes: 'on', max_wal_size: '32' },
  ...{ max_slot_wal_keep_size: '-1', wal_receiver_status_interval: '10' },
  ...{ hot_standby_feedback: 'off', ssl_library: 'OpenSSL', default_transaction_read_only: 'off' },
};
const SINCE_17: Settings = { sync_replication_slots: 'off', synchronized_standby_slots: '' };

export function readSettings(node: Configured, options: Settings): Settings {
  const { version, hasArchive, hasSubscriber } = node.site.design;
  const own = options['config_file'] === AGENT_FILE ? node.files.get(AGENT_FILE) : undefined;
  return {
    ...DEFAULTS,
    ...(version >= 17 && SINCE_17),
    server_version_num: String(version * 10_000),
    wal_level: hasSubscriber === true ? 'logical' : 'replica',
    restore_command: hasArchive === true ? 'cp /archive/%f %p' : '',
    ssl: own !== undefined && node.files.has(`${DATA}.holdfast-tls.conf`) ? 'on' : 'off',
    ...parseSettings(node.files.get(configFileOf(node.site.design))),
    ...parseSettings(own),
    ...parseSettings(node.files.get(ALTERED_FILE)),
    ...options,
  };
}

/** Like `pg_settings`, returns sizes and times without their units. */
export function parseSettings(text = ''): Settings {
  return Object.fromEntries(
    [...text.matchAll(/^(\w+) = '(.*)'$/gm)].map(([, name = '', value = '']) => [
      name,
      value.replaceAll("''", "'").replace(/^(\d+)(s|MB)$/, '$1'),
    ]),
  );
}

/** Does what ALTER SYSTEM does. `quoted` is an SQL literal; without it, the setting is reset. */
export function alterSystem({ files }: Configured, name: string, quoted?: string): void {
  const lines = (files.get(ALTERED_FILE) ?? '').split('\n');
  const kept = lines.filter((line) => line !== '' && !line.startsWith(`${name} =`));
  files.set(ALTERED_FILE, [...kept, ...(quoted ? [`${name} = ${quoted}`] : [])].join('\n'));
}

/** Returns the standbys that may confirm a commit, and how many of them must. */
export function readStandbyNames(settings: Settings): { count: number; names: readonly string[] } {
  const text = settings['synchronous_standby_names'] ?? '';
  const count = text === '' ? 0 : Number(/^(?:FIRST|ANY) (\d+)/.exec(text)?.[1] ?? 1);
  return { count, names: [...text.matchAll(/"([^"]*)"/g)].map(([, name = '']) => name) };
}

/** Resource agent for PostgreSQL with streaming replication: one primary, and standbys that can take over from it. */
import { type Context, defineAgent, type Outcome, success, withWarnings } from '@holdfast/agent';
import { validatePostgres } from './checks.ts';
import { demotePostgres, notifyPostgres, startPostgres, stopPostgres } from './instance.ts';
import { monitorPostgres } from './monitor.ts';
import { promotePostgres } from './promotion.ts';
import { readPostgresSettings } from './settings.ts';
import type { PostgresWorld } from './world.ts';

const PARAMETERS = {
  pgdata: {
    type: 'string',
    required: true,
    unique: true,
    pattern: '^/.*[^/]$',
    shortdesc: 'Folder of the data',
    longdesc:
      'A whole path, the same on all nodes. Copies are made beside it, so let it be a folder in a filesystem, not the mounted one itself.',
  },
  synchronous: {
    type: 'boolean',
    default: false,
    reloadable: true,
    shortdesc: 'Commits wait until the standbys have them',
    longdesc:
      'Then no acknowledged commit is lost with a node. Where a standby is gone, the primary goes on alone as soon as the cluster has on record that the standby misses commits; it is not promoted before it has them.',
  },
  max_lag: {
    type: 'integer',
    default: 16,
    minimum: 1,
    unit: 'MB',
    reloadable: true,
    shortdesc: 'How much a standby may lack that takes over',
    longdesc:
      'Of the log of changes, where commits do not wait (synchronous=false). One that lacks more, or does not follow, waits until the old primary is back, or an operator goes on without what it had.',
  },
  max_lag_time: {
    type: 'duration',
    default: '30s',
    reloadable: true,
    shortdesc: 'How long a standby may be behind and still take over',
    longdesc:
      'Applies with synchronous=false, in addition to max_lag. It counts the time for which a standby has not confirmed WAL, so an idle database does not lag.',
  },
  replication_timeout: {
    type: 'duration',
    default: '5s',
    reloadable: true,
    shortdesc: 'How long commits wait for a standby that does not respond',
    longdesc:
      'Applies with synchronous=true. The standby is then recorded as outdated, and commits continue without it. Use at least 3s, and keep the timeout of the monitor 15s longer.',
  },
  max_slot_size: {
    type: 'integer',
    minimum: 32,
    unit: 'MB',
    reloadable: true,
    shortdesc: 'How much WAL the primary retains for an absent standby',
    longdesc:
      'The default is a quarter of the filesystem that holds pg_wal. A standby that misses more needs a new copy.',
  },
  create_on: {
    type: 'string',
    reloadable: true,
    shortdesc: 'Node that makes a new database',
    longdesc:
      'At the first start, where neither it nor the cluster has one; the others copy it. Needs password.',
  },
  password: {
    type: 'string',
    isPrivate: true,
    reloadable: true,
    shortdesc: 'Password of the superuser',
    longdesc:
      'With it the nodes log in at each other. By default the file .pgpass of the user, or whatever pg_hba.conf asks for.',
  },
  addresses: {
    type: 'string',
    default: '',
    reloadable: true,
    pattern: '^([^:\\s]+:\\S+(\\s+[^:\\s]+:\\S+)*)?$',
    shortdesc: 'Where the nodes reach each other',
    longdesc: 'As in "haone:192.0.2.1 hatwo:192.0.2.2". By default by their names.',
  },
  port: { type: 'integer', default: 5432, minimum: 1, maximum: 65535, shortdesc: 'TCP port' },
  user: {
    type: 'string',
    default: 'postgres',
    pattern: '^[a-z_][a-z0-9_-]*$',
    shortdesc: 'Who runs the server, and is its superuser',
  },
  bindir: {
    type: 'string',
    shortdesc: 'Folder of the programs',
    longdesc:
      'By default /usr/lib/postgresql/VERSION/bin or /usr/pgsql-VERSION/bin, with the version of the data.',
  },
  config_file: {
    type: 'string',
    shortdesc: 'The file postgresql.conf, where it is not in the folder of the data',
  },
  log_file: {
    type: 'string',
    shortdesc: 'What the server says before it has read where to log',
    longdesc: 'By default beside the folder of the data, with .log at the end.',
  },
  keep_diverged: {
    type: 'boolean',
    default: true,
    reloadable: true,
    shortdesc: 'Keep all data of a server that went on alone',
    longdesc:
      'Before it takes over the data of the primary. It is kept beside the folder of the data, with .saved at the end, until somebody removes it.',
  },
  stop_timeout: {
    type: 'duration',
    default: '20s',
    reloadable: true,
    shortdesc: 'How long the server may take to end by itself',
    longdesc: 'Keep it shorter than the timeouts of stop and demote.',
  },
} as const;

type Asked = Context<typeof PARAMETERS>;

export const agent = defineAgent({
  name: 'postgres',
  provider: 'holdfast',
  version: '1.0.0',
  shortdesc: 'PostgreSQL with streaming replication',
  longdesc:
    'One server is the primary, the others follow it. The one with the newest data is promoted; one that returns is made equal to the primary by itself. Use it as a clone with promotable=true and notify=true. The service of the system that starts PostgreSQL must be disabled.',
  parameters: PARAMETERS,
  actions: {
    start: { timeout: '2min', run: (context) => withWorld(context, startPostgres) },
    stop: { timeout: '1min', run: (context) => withWorld(context, stopPostgres) },
    monitor: {
      timeout: '30s',
      interval: '3s',
      role: 'Promoted',
      operations: [{ interval: '4s', role: 'Unpromoted' }],
      run: (context) => withWorld(context, (world) => monitorPostgres(world, context.isProbe)),
    },
    promote: { timeout: '2min', run: (context) => withWorld(context, promotePostgres) },
    demote: { timeout: '2min', run: (context) => withWorld(context, demotePostgres) },
    notify: {
      timeout: '1min',
      run: (context) => withWorld(context, notifyPostgres),
    },
    // The next action uses the new parameter values.
    'reload-agent': { timeout: '5s', run: () => success },
    'validate-all': { timeout: '20s', run: (context) => withWorld(context, validatePostgres) },
  },
});

async function withWorld(
  context: Asked,
  act: (world: PostgresWorld) => Promise<Outcome>,
): Promise<Outcome> {
  const { resource, node = resource } = context;
  const settings = await readPostgresSettings(context);
  const warnings = new Map<string, string>();
  const warn = (code: string, message: string): void => {
    warnings.set(code, message);
  };
  const outcome = await act({ ...context, node, settings, warn });
  return withWarnings(
    outcome,
    [...warnings].map(([code, message]) => ({ code, message })),
  );
}

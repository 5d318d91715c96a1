/** Resource agent for PostgreSQL with streaming replication: one primary, and standbys that can take over from it. */
import {
  type Context,
  defineAgent,
  operationBudgetMs,
  type Outcome,
  success,
  withWarnings,
} from '@holdfast/agent';
import { validatePostgres } from './server/checks.ts';
import { listPostgresNeeds } from './server/preflight.ts';
import { demotePostgres, notifyPostgres, startPostgres, stopPostgres } from './instance.ts';
import { monitorPostgres } from './monitor.ts';
import { promotePostgres } from './election/promotion.ts';
import { readPostgresSettings } from './settings.ts';
import type { PostgresWorld } from './world.ts';

const PARAMETERS = {
  pgdata: {
    type: 'string',
    required: true,
    unique: true,
    pattern: '^/.*[^/]$',
    shortdesc: 'Data directory',
    longdesc:
      'An absolute path that is the same on all nodes. Base backups are made next to it, so prefer a subdirectory of a mount point to the mount point itself.',
  },
  synchronous: {
    type: 'boolean',
    reloadable: true,
    shortdesc: 'Use synchronous replication',
    longdesc:
      'Commits wait until the standbys have stored them, so a failover does not lose acknowledged commits. If a standby is lost, the cluster records it as outdated and the primary continues without it. An outdated standby is not promoted. The default is true, unless the configuration of the server sets synchronous_commit to off or local.',
  },
  synchronous_strict: {
    type: 'boolean',
    default: false,
    reloadable: true,
    shortdesc: 'Block commits while no standby is available',
    longdesc:
      'A commit is acknowledged only when at least two servers have stored it. In a two-node cluster, commits therefore wait while either server is down. Implies synchronous=true.',
  },
  max_lag: {
    type: 'integer',
    default: 16,
    minimum: 1,
    unit: 'MB',
    reloadable: true,
    shortdesc: 'Maximum WAL lag of a standby that may be promoted',
    longdesc:
      'Applies with synchronous=false. A standby that lags by more than this, or is not replicating, is not promoted until the old primary returns or an administrator accepts the data loss.',
  },
  max_lag_time: {
    type: 'duration',
    default: '30s',
    reloadable: true,
    shortdesc: 'Maximum time lag of a standby that may be promoted',
    longdesc:
      'Applies with synchronous=false, in addition to max_lag. The lag is how long WAL has gone unconfirmed by the standby, so an idle database has no lag.',
  },
  replication_timeout: {
    type: 'duration',
    default: '5s',
    reloadable: true,
    shortdesc: 'How long commits wait for an unresponsive standby',
    longdesc:
      'Applies with synchronous replication. After this time, the standby is recorded as outdated and commits continue without it. Use at least 3s, and set the monitor timeout 15s longer than this value.',
  },
  max_slot_size: {
    type: 'integer',
    minimum: 32,
    unit: 'MB',
    reloadable: true,
    shortdesc: 'How much WAL the primary retains for an absent standby',
    longdesc:
      'The default is a quarter of the size of the filesystem that holds pg_wal. A standby that falls further behind needs a new base backup.',
  },
  create_on: {
    type: 'string',
    reloadable: true,
    shortdesc: 'Node that creates a new database',
    longdesc:
      'If no node has a database, one is created on the first start. The other nodes then copy it. Requires the password parameter.',
  },
  password: {
    type: 'string',
    isPrivate: true,
    reloadable: true,
    shortdesc: 'Password of the superuser',
    longdesc:
      'The nodes use this password to connect to each other. If it is not set, they use ~/.pgpass or another method that pg_hba.conf allows.',
  },
  addresses: {
    type: 'string',
    default: '',
    reloadable: true,
    pattern: '^([^:\\s]+:\\S+(\\s+[^:\\s]+:\\S+)*)?$',
    shortdesc: 'Addresses for replication',
    longdesc: 'For example, "haone:192.0.2.1 hatwo:192.0.2.2". The default is the node names.',
  },
  port: { type: 'integer', default: 5432, minimum: 1, maximum: 65535, shortdesc: 'TCP port' },
  user: {
    type: 'string',
    default: 'postgres',
    pattern: '^[a-z_][a-z0-9_-]*$',
    shortdesc: 'System user that runs the server, and name of the superuser',
  },
  bindir: {
    type: 'string',
    shortdesc: 'Directory of the PostgreSQL programs',
    longdesc:
      'The default is /usr/lib/postgresql/VERSION/bin, /usr/pgsql-VERSION/bin or /usr/lib/postgresqlVERSION/bin for the version of the data directory, or else /usr/bin.',
  },
  config_file: {
    type: 'string',
    shortdesc: 'Path of postgresql.conf, if it is not in the data directory',
  },
  log_file: {
    type: 'string',
    shortdesc: "Log file for the server's standard output and standard error",
    longdesc: 'The default is the path of the data directory with the suffix .log.',
  },
  keep_diverged: {
    type: 'boolean',
    default: true,
    reloadable: true,
    shortdesc: 'Save diverged data before it is overwritten',
    longdesc:
      'If a rejoining server has commits that the primary lacks, its data is saved to a directory named after the data directory, with the suffix .saved. An administrator must remove this copy.',
  },
  stop_timeout: {
    type: 'duration',
    default: '20s',
    reloadable: true,
    shortdesc: 'How long to wait for a clean shutdown',
    longdesc: 'Keep this value shorter than the stop and demote timeouts.',
  },
} as const;

/** The warnings despite which a standby can be promoted. A full disk or too much lag removes its promotion score. */
const HARMLESS: ReadonlySet<string> = new Set([
  ...[
    'adoption',
    'archive',
    'disk-space',
    'duplicate-standby',
    'log-size',
    'login-fails',
    'moved-aside',
  ],
  ...['possible-loss', 'replication-lag', 'settings-raised', 'standby-missing'],
  ...['logical-slots', 'slot-invalid', 'slot-retention', 'slot-sync', 'slots'],
  ...['setup-create-on', 'setup-hba', 'setup-link', 'setup-password', 'setup-unit'],
  ...['synchronous-commit', 'synchronous-commit-override', 'tls'],
]);

type PostgresContext = Context<typeof PARAMETERS>;

export const agent = defineAgent({
  name: 'postgres',
  provider: 'holdfast',
  version: '1.0.0',
  shortdesc: 'PostgreSQL with streaming replication',
  longdesc:
    'Runs one primary and its standbys. The standby with the newest data is promoted, and a returning server is resynchronized automatically. Use the agent in a clone with promotable=true and notify=true, and disable the system unit that starts PostgreSQL.',
  parameters: PARAMETERS,
  actions: {
    start: { timeout: '2min', run: (context) => withWorld(context, startPostgres) },
    stop: { timeout: '1min', run: (context) => withWorld(context, stopPostgres) },
    monitor: {
      timeout: '30s',
      interval: '3s',
      role: 'Promoted',
      operations: [{ interval: '4s', role: 'Unpromoted' }],
      run: (context) =>
        withWorld(context, (world) =>
          monitorPostgres({ ...world, isMonitor: true }, context.isProbe),
        ),
    },
    promote: { timeout: '2min', run: (context) => withWorld(context, promotePostgres) },
    demote: { timeout: '2min', run: (context) => withWorld(context, demotePostgres) },
    notify: {
      timeout: '1min',
      run: (context) => withWorld(context, notifyPostgres),
    },
    // The next action uses the new parameter values.
    'reload-agent': { timeout: '5s', run: () => success },
    preflight: { timeout: '10s', run: (context) => withWorld(context, listPostgresNeeds) },
    'validate-all': { timeout: '20s', run: (context) => withWorld(context, validatePostgres) },
  },
});

async function withWorld(
  context: PostgresContext,
  act: (world: PostgresWorld) => Promise<Outcome>,
): Promise<Outcome> {
  const { resource, node = resource } = context;
  const deadline = context.monotonicNow() + operationBudgetMs(context);
  const remainingMs = (): number => deadline - context.monotonicNow();
  const settings = await readPostgresSettings(context);
  const warnings = new Map<string, string>();
  const warn = (code: string, message: string): void => {
    warnings.set(code, message);
  };
  const outcome = await act({ ...context, node, settings, warn, remainingMs });
  return withWarnings(
    outcome,
    [...warnings].map(([code, message]) => ({
      code,
      message,
      ...(HARMLESS.has(code) && { harmless: true }),
    })),
  );
}

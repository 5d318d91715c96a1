/** The `postgres` level, whose commands act on both servers of a database. */
import { defineShellCommand, type ShellLevel, JSON_OPTION } from '../../core/level.ts';
import { PLAN_OPTIONS } from '../setup/options.ts';
import { withoutGlobalJson } from '../../core/change-report.ts';

const RESOURCE_OPTION = {
  name: '--resource',
  value: { name: 'RESOURCE', kind: 'resource' },
  help: 'the resource, if the cluster has several PostgreSQL resources',
} as const;

const DRY_RUN_OPTION = { name: '--dry-run', help: 'print the plan, but change nothing' } as const;

const LOSS_OPTION = {
  name: '--accept-data-loss',
  help: 'confirm that clients will no longer see the commits that the new database lacks',
} as const;

const directoryOption = <Name extends `--${string}`>(
  name: Name,
  help: string,
): { name: Name; value: { name: 'DIR'; kind: 'text' }; help: string } => ({
  name,
  value: { name: 'DIR', kind: 'text' },
  help,
});

export const postgresShellLevel: ShellLevel = {
  name: 'postgres',
  commands: [
    defineShellCommand({
      names: 'wait',
      help: 'Wait until the primary runs and a standby can take over.',
      options: [RESOURCE_OPTION],
      run: async (shell, input) =>
        (await import('../../workloads/postgres/adopt.ts')).waitForPostgres(shell, input),
    }),
    defineShellCommand({
      names: 'set',
      help: 'Change settings on both servers.',
      details:
        'Runs ALTER SYSTEM on the standby and then on the primary, and reloads both. A setting that needs a restart is first tried on an empty, temporary server. If a value is rejected, no setting is changed.',
      arguments: [
        {
          name: 'SETTINGS',
          kind: 'text',
          isRepeated: true,
          help: 'NAME=VALUE, or NAME=default to remove the setting',
        },
      ],
      options: [RESOURCE_OPTION, DRY_RUN_OPTION, JSON_OPTION],
      run: async (shell, input) =>
        (await import('../../workloads/postgres/set.ts')).setPostgres(
          shell,
          withoutGlobalJson(shell, input),
        ),
    }),
    defineShellCommand({
      names: 'restart',
      help: 'Restart both servers, with one interruption of the clients.',
      details:
        'Restarts the standby, switches over to it, and restarts the former primary. If a limit such as max_connections was lowered, the primary is restarted on its node instead. If only the standby has pending settings, only the standby is restarted.',
      options: [
        RESOURCE_OPTION,
        { name: '--in-place', help: 'restart the primary on its node instead of switching over' },
        { name: '--yes', help: 'apply the plan without a prompt' },
        DRY_RUN_OPTION,
        JSON_OPTION,
      ],
      run: async (shell, input) =>
        (await import('../../workloads/postgres/restart.ts')).restartPostgres(
          shell,
          withoutGlobalJson(shell, input),
        ),
    }),
    defineShellCommand({
      names: 'restore',
      help: 'Replace the database of both nodes with a backup.',
      details:
        "Stops the database and runs COMMAND on the standby's node, as the database's user and with PGDATA set. The restored copy becomes the primary. The data of the former primary is saved before it is replaced.",
      arguments: [{ name: 'COMMAND', kind: 'text', help: 'shell command that restores PGDATA' }],
      options: [RESOURCE_OPTION, LOSS_OPTION, DRY_RUN_OPTION, JSON_OPTION],
      run: async (shell, input) =>
        (await import('../../workloads/postgres/restore.ts')).restorePostgres(
          shell,
          withoutGlobalJson(shell, input),
        ),
    }),
    defineShellCommand({
      names: 'upgrade',
      help: 'Upgrade the database to a new major version.',
      details:
        'Checks both nodes, stops the database, runs pg_upgrade on the primary, and copies the result to the standby. The old data directories are kept. If pg_upgrade fails, the old version is started again.',
      arguments: [{ name: 'VERSION', kind: 'text', help: 'the new major version, such as 17' }],
      options: [
        RESOURCE_OPTION,
        directoryOption('--bindir', 'programs of the new version, if they are not from a package'),
        directoryOption('--pgdata', 'new data directory (default: named after the old one)'),
        directoryOption('--waldir', 'new WAL directory, if pg_wal is a symbolic link'),
        ...PLAN_OPTIONS,
        JSON_OPTION,
      ],
      run: async (shell, input) =>
        (await import('../../workloads/postgres/upgrade.ts')).upgradePostgres(
          shell,
          withoutGlobalJson(shell, input),
        ),
    }),
    defineShellCommand({
      names: 'adopt',
      help: "Make the copy on one node the cluster's database.",
      details:
        'Starts the database on NODE, even if that copy is outdated, restored or upgraded. The data of the other nodes is saved and replaced.',
      arguments: [{ name: 'NODE', kind: 'node' }],
      options: [RESOURCE_OPTION, LOSS_OPTION],
      run: async (shell, input) =>
        (await import('../../workloads/postgres/adopt.ts')).adoptPostgres(shell, input),
    }),
  ],
};

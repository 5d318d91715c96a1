/**
 * Implements `crm postgres restore`. The backup overwrites the standby's copy, so the newest data is untouched until
 * the restored server has been promoted, and a failed or interrupted restore can be repeated or abandoned.
 */
import { posix } from 'node:path';
import { fail, shellLine, ok, sha256 } from '@holdfast/base';
import { postgresMarksOf } from '@holdfast/base/postgres-marks';
import {
  type CrmShell,
  printShellWarning,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { type NodePair, type RecipeNode, runScript } from '../../change/nodes.ts';
import { runCrmCommands } from '../common/resources.ts';
import type { LossConsent } from './adopt.ts';
import {
  type Database,
  type DatabaseChoice,
  findUnavailable,
  readDatabase,
  recordCommand,
  recordOf,
  startDatabase,
  stopDatabase,
  withdrawalCommands,
  databaseChange,
  followStandby,
} from './database.ts';
import {
  type ChangeContext,
  type ChangeStep,
  type PlanOutcome,
  unfinishedRecord,
  type Outcome,
} from '../../change/plan.ts';
import { reportUsageError } from '../../core/change-report.ts';
import { hostStep, type StepPlace } from '../common/host-steps.ts';
import { runChange } from '../../change/run.ts';
import type { CommandsStep } from '../common/plan.ts';

type RestoreInput = DatabaseChoice &
  LossConsent & { readonly command: string; readonly dryRun: boolean; readonly json: boolean };

/** The record's data once the backup has been restored. */
type Restored = { readonly node: string; readonly commandHash: string };

/** Replaces the user's command in the record, because that command may contain a password. */
const PLACEHOLDER = 'COMMAND';

export function restorePostgres(shell: CrmShell, input: RestoreInput): Promise<ShellExitCode> {
  return input.command.trim() === ''
    ? reportUsageError(shell, input, 'expected a command that restores PGDATA')
    : runChange(shell, { ...input, yes: input.acceptDataLoss }, (context) =>
        planRestore(context, input),
      );
}

async function planRestore(
  context: ChangeContext,
  { resource, command }: RestoreInput,
): Promise<PlanOutcome> {
  const { shell } = context;
  const read = await readDatabase(shell, resource);
  if (!read.ok) return read;
  const database = read.value;
  const { id, clone, pgdata } = database;
  const change = databaseChange(database, 'restore', [PLACEHOLDER]);
  const wait = (): Promise<Outcome<string>> => followStandby(shell, database);
  if (
    isPromoted(
      database,
      unfinishedRecord(context, change)?.data as Restored | undefined | null,
      command,
    )
  )
    return ok({ change, steps: [], text: 'The backup has already been restored.\n', wait });
  if (command === PLACEHOLDER) {
    const error = `replace ${PLACEHOLDER} with the shell command that restores PGDATA`;
    return fail({ errors: [error], code: SHELL_EXIT_USAGE });
  }
  const nodes = await newestFirst(database, context.nodes);
  const [kept, target] = nodes;
  const unavailable = findUnavailable(database, target.name);
  if (unavailable !== undefined) return fail(unavailable);
  const fate = /^(false|no|off|n|0)$/i.test(database.parameters['keep_diverged'] ?? '')
    ? 'will be deleted, because keep_diverged is false'
    : `will be saved in ${postgresMarksOf(pgdata).saved}`;
  const consequence = `${id} stays stopped until a restore has succeeded, or crm postgres adopt ${kept.name} abandons it; ${PLACEHOLDER} stands for your restore command, which is not recorded`;
  return ok({
    change: { ...change, consequence },
    isRepair: true,
    steps: restoreSteps({ shell, nodes }, database, command),
    warnings: [`${clone} will be stopped; the data on ${kept.name} ${fate}`],
    question: 'The database will lose every commit that the restored backup lacks. Continue?',
    consentOption: '--accept-data-loss',
    wait,
    advice: `the database is not running, and the data on ${kept.name} is unchanged. Repeat the restore, or abandon it with crm postgres adopt ${kept.name}`,
  });
}

/** The cluster promotes the restored copy even if crm has gone. A second restore would then lose new commits. */
function isPromoted(
  { primary }: Database,
  restored: Restored | undefined | null,
  command: string,
): boolean {
  if (!restored || primary !== restored.node) return false;
  return command === PLACEHOLDER || sha256(command) === restored.commandHash;
}

function restoreSteps(
  place: StepPlace,
  database: Database,
  command: string,
): readonly ChangeStep[] {
  const {
    shell,
    nodes: [, { name: node }],
  } = place;
  const { clone } = database;
  return [
    {
      title: `stop ${clone}, and mark the copy on ${node} as outdated`,
      details: [],
      impact: `STOP ${clone} until the backup has been restored.`,
      data: null,
      run: () => stopForRestore(place, database),
    },
    { ...hostStep(place, restoreStep(database, node, command)), isUrgent: true },
    {
      title: `start ${clone} with the restored copy as the primary`,
      details: [],
      data: { node, commandHash: sha256(command) } satisfies Restored,
      isUrgent: true,
      run: () => startDatabase(shell, database, node),
    },
  ];
}

/** Succeeds if the state in pg_control is "shut down" or "in production", which a standby never has. */
const WAS_PRIMARY = `od -An -j16 -N4 -tu4 -- "$1/global/pg_control" | grep -qw '[16]'`;

async function newestFirst(database: Database, [one, other]: NodePair): Promise<NodePair> {
  const rank = async (node: RecipeNode): Promise<number> => {
    const wasPrimary = await runScript(node, WAS_PRIMARY, { args: [database.pgdata] });
    return 2 * Number(recordOf(database, node.name, 'data') === 'complete') + Number(wasPrimary.ok);
  };
  return (await rank(other)) > (await rank(one)) ? [other, one] : [one, other];
}

/** Ends the background job when crm has gone, because it could otherwise overwrite a database that is in use again. */
const SUPERVISE =
  'while kill -0 $! 2>/dev/null; do echo 2>/dev/null || kill -KILL -$!; sleep 0.2; done; wait $!';

/** A command that succeeds without restoring a usable database must not get the directory adopted. */
function restoreStep(
  { pgdata, user, parameters }: Database,
  node: string,
  command: string,
): CommandsStep {
  const identity = `$(stat -c '%i %z' ${shellLine(`${pgdata}/global/pg_control`)} 2>/dev/null || true)`;
  const refuse = (text: string): string => `{ ${shellLine('echo', text)} >&2; exit 1; }`;
  const asUser = (...words: readonly string[]): string =>
    shellLine('runuser', '-u', user, '--', ...words);
  const { bindir } = parameters;
  return {
    kind: 'commands',
    node,
    title: `restore the backup into ${pgdata}`,
    impact: `OVERWRITE ${pgdata} on ${node} with the backup.`,
    commands: [
      `exec 9<${shellLine(posix.dirname(pgdata))}; flock -w 5 9 || ${refuse('another restore is still running')}`,
      `before=${identity}`,
      `setsid ${asUser('env', `PGDATA=${pgdata}`, 'sh', '-ec', command)} >&2 9<&- &`,
      SUPERVISE,
      `case ${identity} in '' | "$before") ${refuse(`the command did not restore a database in ${pgdata}`)}; esac`,
      ...(bindir === undefined
        ? []
        : [
            `${asUser(`${bindir}/postgres`, '--version')} | grep -qF ") $(cat ${shellLine(`${pgdata}/PG_VERSION`)})" || ${refuse(`the backup is not of the major version in ${bindir}`)}`,
          ]),
    ],
    undo: [],
  };
}

async function stopForRestore({ shell, nodes }: StepPlace, running: Database): Promise<Outcome> {
  const [kept, target] = nodes;
  const stopped = await stopDatabase(shell, running);
  if (!stopped.ok) return stopped;
  const database = stopped.value;
  if ((await newestFirst(database, nodes))[0] !== kept) {
    const error = `the database has failed over to ${target.name}, which now has the newest data; nothing was restored`;
    const started = await startDatabase(shell, database);
    return fail({ errors: [error, ...(started.ok ? [] : [started.fault])], isSettled: true });
  }
  const pending = await runScript(kept, 'ls "$1"/pg_wal/archive_status/*.ready', {
    args: [database.pgdata],
  });
  if (pending.ok)
    printShellWarning(shell, `${kept.name} has WAL that is not archived and cannot be replayed`);
  // If the restore is interrupted and someone starts the resource, the incomplete copy must not be promoted.
  return runCrmCommands(shell, [
    ...withdrawalCommands(database),
    recordCommand(database, target.name, 'data', 'outdated'),
  ]);
}

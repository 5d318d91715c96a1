/**
 * Implements `crm postgres restore`. The backup overwrites the standby's copy, so the newest data is untouched until
 * the restored server has been promoted, and a failed or interrupted restore can be repeated or abandoned.
 */
import { posix } from 'node:path';
import { fail, shellLine } from '@holdfast/base';
import {
  type CrmShell,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { type NodePair, type RecipeNode, runScript, withRecipeNodes } from '../../change/nodes.ts';
import type { RecipeStep } from '../common/plan.ts';
import { runCrmCommands } from '../common/resources.ts';
import { printPlan } from '../../recipes/session.ts';
import { reportDryRun } from '../../change/report.ts';
import { runStep } from '../../recipes/steps.ts';
import type { StepResult } from '../common/host-steps.ts';
import { type LossConsent, refuseUnacceptedLoss } from './adopt.ts';
import {
  type Database,
  type DatabaseChoice,
  findUnavailable,
  readDatabase,
  recordCommand,
  recordOf,
  startDatabase,
  stopDatabase,
  waitForStandby,
  withdrawalCommands,
} from './database.ts';

type RestoreInput = DatabaseChoice &
  LossConsent & { readonly command: string; readonly dryRun: boolean };

export async function restorePostgres(
  shell: CrmShell,
  input: RestoreInput,
): Promise<ShellExitCode> {
  if (input.command.trim() === '')
    return reportShellError(shell, 'expected a command that restores PGDATA', SHELL_EXIT_USAGE);
  return withRecipeNodes(shell, async (pair) => {
    const read = await readDatabase(shell, input.resource);
    if (!read.ok) return reportShellError(shell, read.fault);
    const database = read.value;
    const nodes = await newestFirst(database, pair);
    const [kept, target] = nodes;
    const unavailable = findUnavailable(database, target.name);
    if (unavailable !== undefined) return reportShellError(shell, unavailable);
    const step = restoreStep(database, target.name, input.command);
    const fate = /^(false|no|off|n|0)$/i.test(database.parameters['keep_diverged'] ?? '')
      ? 'will be deleted, because keep_diverged is false'
      : `will be saved in ${database.pgdata}.saved`;
    const warnings = [`${database.clone} will be stopped; the data on ${kept.name} ${fate}`];
    printPlan(shell, { steps: [step], losses: [], warnings }, []);
    if (input.dryRun) return reportDryRun(shell);
    const refusal = await refuseUnacceptedLoss(shell, input, 'the restored backup');
    if (refusal !== undefined) return refusal;
    const restored = await restore(shell, database, nodes, step);
    if (!restored.ok) {
      reportShellError(shell, restored.fault);
      return reportShellError(
        shell,
        `the database is not running, and the data on ${kept.name} is unchanged. Repeat the restore, or abandon it with crm postgres adopt ${kept.name}`,
      );
    }
    const ready = await waitForStandby(shell, database);
    return ready.ok ? SHELL_EXIT_OK : reportShellError(shell, ready.fault);
  });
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
): RecipeStep {
  const identity = `$(stat -c '%i %z' ${shellLine(`${pgdata}/global/pg_control`)} 2>/dev/null || true)`;
  const refuse = (text: string): string => `{ ${shellLine('echo', text)} >&2; exit 1; }`;
  const asUser = (...words: readonly string[]): string =>
    shellLine('runuser', '-u', user, '--', ...words);
  const { bindir } = parameters;
  return {
    kind: 'commands',
    node,
    title: `restore the backup into ${pgdata}`,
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

async function restore(
  shell: CrmShell,
  running: Database,
  nodes: NodePair,
  step: RecipeStep,
): Promise<StepResult> {
  const [kept, target] = nodes;
  const stopped = await stopDatabase(shell, running);
  if (!stopped.ok) return stopped;
  const database = stopped.value;
  if ((await newestFirst(database, nodes))[0] !== kept)
    return fail(`the database has failed over to ${target.name}, which now has the newest data`);
  const pending = await runScript(kept, 'ls "$1"/pg_wal/archive_status/*.ready', {
    args: [database.pgdata],
  });
  if (pending.ok)
    printShellWarning(shell, `${kept.name} has WAL that is not archived and cannot be replayed`);
  // If the restore is interrupted and someone starts the resource, the incomplete copy must not be promoted.
  const marked = await runCrmCommands(shell, [
    ...withdrawalCommands(database),
    recordCommand(database, target.name, 'data', 'outdated'),
  ]);
  if (!marked.ok) return marked;
  shell.io.out(`Restoring the backup on ${target.name} …\n`);
  const done = await runStep({ shell, nodes, password: undefined }, step);
  return done.ok ? startDatabase(shell, database, target.name) : done;
}

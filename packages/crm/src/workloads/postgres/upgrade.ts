/** Implements `crm postgres upgrade`. One commit switches the resource to the new version. */
import { fail, ok, type Result } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { changeCib } from '../../core/cib/change.ts';
import {
  type CrmShell,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { setResourcePair } from '../../core/cib/resource-edits.ts';
import { confirmPlan, type Consent } from '../../change/confirm.ts';
import { type NodePair, startingWith, withRecipeNodes } from '../../change/nodes.ts';
import { backupStamp } from '../common/plan.ts';
import { printPlan } from '../../recipes/session.ts';
import { reportDryRun, reportObstacles } from '../../change/report.ts';
import { runSteps } from '../../recipes/steps.ts';
import type { StepResult } from '../common/host-steps.ts';
import {
  type Database,
  type DatabaseChoice,
  findUnavailable,
  readDatabase,
  recordOf,
  startDatabase,
  stopDatabase,
  waitForStandby,
} from './database.ts';
import { inspectUpgrade, type UpgradeChoices, type UpgradeFacts } from './upgrade-facts.ts';
import { planUpgrade, type UpgradePlan } from './upgrade-plan.ts';

type UpgradeInput = DatabaseChoice & UpgradeChoices & Consent & { readonly dryRun: boolean };

type UpgradeRun = {
  readonly shell: CrmShell;
  /** The primary comes first. */
  readonly nodes: NodePair;
  readonly facts: UpgradeFacts;
  readonly plan: UpgradePlan;
};

export async function upgradePostgres(
  shell: CrmShell,
  input: UpgradeInput,
): Promise<ShellExitCode> {
  const mistake = findMistake(input);
  if (mistake !== undefined) return reportShellError(shell, mistake, SHELL_EXIT_USAGE);
  return withRecipeNodes(shell, async (pair) => {
    const database = await readDatabase(shell, input.resource);
    if (!database.ok) return reportShellError(shell, database.fault);
    const nodes = startingWith(pair, database.value.primary ?? '');
    const obstacle = findObstacle(database.value, nodes);
    if (obstacle !== undefined) return reportShellError(shell, obstacle);
    const facts = await inspectUpgrade(nodes, database.value, input);
    if (!facts.ok) return reportObstacles(shell, facts.fault);
    const plan = planUpgrade(facts.value, backupStamp());
    if (!plan.ok) return reportObstacles(shell, plan.fault);
    const { preparation, conversion, completion, losses } = plan.value;
    printPlan(shell, { ...plan.value, steps: [...preparation, conversion, ...completion] }, []);
    if (input.dryRun) return reportDryRun(shell);
    const confirmed = await confirmPlan(shell, losses, input);
    if (!confirmed.ok) return reportObstacles(shell, confirmed.fault, SHELL_EXIT_UNSAFE);
    const done = await applyUpgrade({ shell, nodes, facts: facts.value, plan: plan.value });
    return done.ok ? SHELL_EXIT_OK : reportShellError(shell, done.fault);
  });
}

function findMistake({ version, bindir, pgdata, waldir }: UpgradeChoices): string | undefined {
  if (!/^\d+$/.test(version)) return `expected a major version such as 17, found "${version}"`;
  const path = [bindir, pgdata, waldir].find((each) => each?.startsWith('/') === false);
  return path === undefined ? undefined : `expected an absolute path, found "${path}"`;
}

function findObstacle(database: Database, [, standby]: NodePair): string | undefined {
  const { id, clone, user, primary } = database;
  if (user !== 'postgres')
    return `${id} runs as ${user}, but this command supports only the user postgres; run pg_upgrade yourself, and then crm postgres adopt`;
  if (primary === undefined)
    return `${id} has no primary; run crm resource start ${clone}, or see crm explain ${id}`;
  return findUnavailable(database, standby.name);
}

async function applyUpgrade(run: UpgradeRun): Promise<StepResult> {
  const { shell, nodes, facts, plan } = run;
  const { database } = facts;
  const prepared = await runSteps(shell, nodes, plan.preparation);
  if (!prepared.ok) return fail(`${prepared.fault}\n  The old version is still running.`);
  const converted = await convert(run);
  if (!converted.ok) {
    reportShellError(shell, converted.fault);
    const restarted = await startDatabase(shell, database);
    return restarted.ok ? fail('the upgrade failed; the old version is running again') : restarted;
  }
  const started = await startDatabase(shell, database, nodes[0].name);
  if (!started.ok) return started;
  const completed = await runSteps(shell, nodes, plan.completion);
  if (!completed.ok) printShellWarning(shell, completed.fault);
  shell.io.out(
    `${database.id} runs PostgreSQL ${facts.version}. The old data remains in ${database.pgdata} on both nodes.\n`,
  );
  if (facts.server.first('archive_mode') !== 'off')
    printShellWarning(
      shell,
      'prepare the WAL archive for the new version now, and make a full backup',
    );
  return waitForStandby(shell, database);
}

async function convert({ shell, nodes, facts, plan }: UpgradeRun): Promise<StepResult> {
  const { id } = facts.database;
  const stopped = await stopDatabase(shell, facts.database);
  const converted = stopped.ok ? await runSteps(shell, nodes, [plan.conversion]) : stopped;
  const current = converted.ok ? await readDatabase(shell, id) : converted;
  if (!current.ok) return current;
  const isNewest = recordOf(current.value, nodes[0].name, 'data') === 'complete';
  if (!isNewest || current.value.primary !== undefined)
    return fail(
      `${id} failed over or was started during the upgrade, so the copy may lack commits`,
    );
  const code = await changeCib(shell, (cib) =>
    Object.entries(plan.parameters).reduce<Result<XmlElement, string>>(
      (result, [name, value]) =>
        result.ok
          ? setResourcePair(result.value, id, 'instance_attributes', { name, value })
          : result,
      ok(cib),
    ),
  );
  return code === SHELL_EXIT_OK ? ok(undefined) : fail(`the parameters of ${id} were not changed`);
}

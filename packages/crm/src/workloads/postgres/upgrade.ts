/** Implements `crm postgres upgrade`. One commit switches the resource to the new version. */
import { fail, ok, type Result } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import type { ChangeIdentity } from '@holdfast/crm-status';
import { changeCib } from '../../core/cib/change.ts';
import {
  type CrmShell,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { setResourcePair } from '../../core/cib/resource-edits.ts';
import { type NodePair, startingWith, probeNode } from '../../change/nodes.ts';
import { backupStamp, type HostStep } from '../common/plan.ts';
import { type StepResult, hostStep, type StepPlace } from '../common/host-steps.ts';
import {
  type Database,
  type DatabaseChoice,
  findUnavailable,
  readDatabase,
  recordOf,
  startDatabase,
  stopDatabase,
  databaseChange,
  followStandby,
} from './database.ts';
import { inspectUpgrade, type UpgradeChoices } from './upgrade-facts.ts';
import { planUpgrade, type UpgradePlan } from './upgrade-plan.ts';
import {
  type ChangeContext,
  type ChangeStep,
  type PlanOutcome,
  type ChangePlan,
  optionWords,
  unfinishedRecord,
  type Outcome,
  type Planner,
} from '../../change/plan.ts';
import { reportUsageError } from '../../core/change-report.ts';
import { runChange, type ChangeOptions } from '../../change/run.ts';

type UpgradeInput = DatabaseChoice & UpgradeChoices & ChangeOptions;

/** The record's data once the database has been stopped. */
type Upgrade = Pick<UpgradePlan, 'completion' | 'parameters'> & {
  /** The node on which pg_upgrade runs. */
  readonly node: string;
  readonly version: string;
  readonly oldPgdata: string;
  readonly hasArchive: boolean;
};

type UpgradeRun = StepPlace & { readonly database: Database; readonly upgrade: Upgrade };

export function upgradePostgres(shell: CrmShell, input: UpgradeInput): Promise<ShellExitCode> {
  const mistake = findMistake(input);
  return mistake === undefined
    ? runChange(shell, input, (context) => dispatch(context, input))
    : reportUsageError(shell, input, mistake);
}

async function dispatch(context: ChangeContext, input: UpgradeInput): Promise<PlanOutcome> {
  const { shell, nodes } = context;
  const read = await readDatabase(shell, input.resource);
  if (!read.ok) return read;
  const database = read.value;
  const { version, bindir, pgdata, waldir } = input;
  const options = optionWords({ '--bindir': bindir, '--pgdata': pgdata, '--waldir': waldir });
  const change = {
    ...databaseChange(database, 'upgrade', [version, ...options]),
    consequence: `if the upgrade has stopped ${database.id}, it stays stopped until the upgrade is repeated`,
  };
  const upgrade = unfinishedRecord(context, change)?.data as Upgrade | undefined;
  if (upgrade === undefined) return planNewUpgrade(context, database, change, input);
  const run = { shell, nodes: startingWith(nodes, upgrade.node), database, upgrade };
  const next: Planner = (later) => dispatch(later, input);
  if (database.pgdata === upgrade.parameters['pgdata']) {
    const steps = await remainingSteps(run);
    if (!steps.ok) return steps;
    return ok({
      change,
      steps: steps.value,
      ...conclusion(run),
      ...(version !== upgrade.version && { next }),
    });
  }
  return database.primary === undefined
    ? ok({ change, steps: [restartStep(run)], notes: ['The upgrade is then planned again.'], next })
    : planNewUpgrade(context, database, change, input);
}

async function planNewUpgrade(
  { shell, nodes: pair }: StepPlace,
  database: Database,
  change: ChangeIdentity,
  choices: UpgradeChoices,
): Promise<PlanOutcome> {
  const nodes = startingWith(pair, database.primary ?? '');
  const obstacle = findObstacle(database, nodes);
  if (obstacle !== undefined) return fail(obstacle);
  const facts = await inspectUpgrade(nodes, database, choices);
  if (!facts.ok) return facts;
  const plan = planUpgrade(facts.value, backupStamp());
  if (!plan.ok) return plan;
  const { preparation, conversion, completion, parameters, losses, warnings } = plan.value;
  const upgrade = {
    ...{ completion, parameters, node: nodes[0].name, version: choices.version },
    oldPgdata: database.pgdata,
    hasArchive: facts.value.server.first('archive_mode') !== 'off',
  };
  const run = { shell, nodes, database, upgrade };
  const steps = [
    ...preparation.map((step) => preparationStep(run, step)),
    conversionStep(run, conversion),
    startStep(run, upgrade.node),
    ...completionSteps(run),
  ];
  return ok({ change, steps, losses, warnings, ...conclusion(run) });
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

function preparationStep(place: StepPlace, planned: HostStep): ChangeStep {
  const step = hostStep(place, planned);
  const run = async (): Promise<Outcome> => {
    const done = await step.run();
    return done.ok
      ? done
      : fail({ errors: [`${done.fault}\n  The old version is still running.`], isSettled: true });
  };
  return { ...step, run };
}

function conversionStep(run: UpgradeRun, planned: HostStep): ChangeStep {
  const { shell, database, upgrade } = run;
  const step = hostStep(run, planned);
  return {
    ...step,
    title: `${upgrade.node}: stop the database, and upgrade it`,
    impact: `STOP ${database.clone} while pg_upgrade copies the data.`,
    data: upgrade,
    run: async () => {
      const converted = await convert(run, step.run);
      if (converted.ok) return converted;
      reportShellError(shell, converted.fault);
      const restarted = await startDatabase(shell, database);
      const errors = ['the upgrade failed; the old version is running again'];
      return restarted.ok ? fail({ errors, isSettled: true }) : restarted;
    },
  };
}

function startStep({ shell, database, upgrade }: UpgradeRun, adopted?: string): ChangeStep {
  return {
    title: `start ${database.clone} with PostgreSQL ${upgrade.version}`,
    details: [],
    isUrgent: true,
    run: () => startDatabase(shell, database, adopted),
  };
}

/** pg_upgrade outlives an interrupted command, but the runner refuses this step until it has exited. */
function restartStep({ shell, database }: UpgradeRun): ChangeStep {
  return {
    title: `start ${database.clone} with the old version, which the interrupted upgrade has stopped`,
    details: [],
    run: () => startDatabase(shell, database),
  };
}

/** Once the standby has a copy of the new database, that copy may be the newer one, so the cluster must choose. */
async function remainingSteps(run: UpgradeRun): Promise<Outcome<readonly ChangeStep[]>> {
  const { nodes, database, upgrade } = run;
  if (database.primary !== undefined) return ok(completionSteps(run));
  const copy = await probeNode(nodes[1], '[ ! -e "$1/PG_VERSION" ] || echo copied=yes', [
    database.pgdata,
  ]);
  if (!copy.ok) return copy;
  const adopted = copy.value.first('copied') === '' ? upgrade.node : undefined;
  return ok([startStep(run, adopted), ...completionSteps(run)]);
}

/** The new version is in service, so a failure is only a warning. */
function completionSteps(place: UpgradeRun): readonly ChangeStep[] {
  return place.upgrade.completion.map((planned) => {
    const step = hostStep(place, planned);
    const run = async (): Promise<Outcome> => {
      const done = await step.run();
      if (!done.ok) printShellWarning(place.shell, done.fault);
      return ok(undefined);
    };
    return { ...step, run };
  });
}

function conclusion({ shell, database, upgrade }: UpgradeRun): Pick<ChangePlan, 'finish' | 'wait'> {
  const { version, oldPgdata, hasArchive } = upgrade;
  return {
    finish: () => {
      if (hasArchive)
        printShellWarning(
          shell,
          'prepare the WAL archive for the new version now, and make a full backup',
        );
      return Promise.resolve(
        ok(
          `${database.id} runs PostgreSQL ${version}. The old data remains in ${oldPgdata} on both nodes.`,
        ),
      );
    },
    wait: () => followStandby(shell, database),
  };
}

async function convert(
  { shell, nodes, database, upgrade }: UpgradeRun,
  runPgUpgrade: () => Promise<StepResult>,
): Promise<StepResult> {
  const { id } = database;
  const stopped = await stopDatabase(shell, database);
  const converted = stopped.ok ? await runPgUpgrade() : stopped;
  const current = converted.ok ? await readDatabase(shell, id) : converted;
  if (!current.ok) return current;
  const isNewest = recordOf(current.value, nodes[0].name, 'data') === 'complete';
  if (!isNewest || current.value.primary !== undefined)
    return fail(
      `${id} failed over or was started during the upgrade, so the copy may lack commits`,
    );
  const code = await changeCib(shell, (cib) =>
    Object.entries(upgrade.parameters).reduce<Result<XmlElement, string>>(
      (result, [name, value]) =>
        result.ok
          ? setResourcePair(result.value, id, 'instance_attributes', { name, value })
          : result,
      ok(cib),
    ),
  );
  return code === SHELL_EXIT_OK ? ok(undefined) : fail(`the parameters of ${id} were not changed`);
}

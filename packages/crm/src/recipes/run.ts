/** Runs a recipe: decides whether the options mean a new setup, an unfinished one or a finished one, and plans it. */
import { fail, ok } from '@holdfast/base';
import { isHotStandbyOnly, readConfiguration, type XmlElement } from '@holdfast/cib';
import { ADD_FENCING } from '@holdfast/fencing';
import { everyResourceElement } from '@holdfast/crm-language';
import { checkCluster } from '../change/cluster-checks.ts';
import { daemonFailure, type PlanOutcome } from '../change/plan.ts';
import { type Connector, runChange } from '../change/run.ts';
import { fetchCib } from '../core/cib/change.ts';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_UNSAFE,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../core/shell.ts';
import { findValueConflicts } from '../workloads/common/objects.ts';
import { readRingLinks } from '../workloads/common/replication/ring-links.ts';
import { collectAnswers } from './answers.ts';
import { rollbackChange, setupChange } from './apply.ts';
import { updateSetup } from './change-settings.ts';
import {
  findRollbackObstacle,
  findSharedWithUnfinished,
  findUnfinishedSetup,
  type SetupProgress,
  setupName,
} from './record.ts';
import { namesOtherSetup, repeatSetup } from './repeat.ts';
import { resumeSetup } from './resume.ts';
import type { RecipeInput, Session } from './session.ts';
import { isResumable } from './steps.ts';
import type { Workload } from '../workloads/common/workload.ts';
import type { AnyAnswers, OptionKey } from '../workloads/common/answers.ts';
import { answersOf, type OptionValue, textsOf, withAnyAnswers } from './option-texts.ts';

/** The command must have every option of its recipe. It may give a list as one text with commas. */
type CommandOptions<Answers> = {
  readonly [Key in Exclude<OptionKey<Answers>, 'password'>]:
    | Answers[Key]
    | (NonNullable<Answers[Key]> extends readonly string[] ? string : never)
    | (NonNullable<Answers[Key]> extends true ? false : undefined);
};

export function runRecipe<Answers>(
  shell: CrmShell,
  typed: Workload<Answers>,
  input: RecipeInput & NoInfer<CommandOptions<Answers>>,
): Promise<ShellExitCode> {
  const workload = withAnyAnswers(typed);
  const values = input as Readonly<Record<string, OptionValue>>;
  const options = Object.fromEntries(
    Object.keys(workload.options).map((key) => [key, values[key]]),
  );
  const given = answersOf(workload, textsOf(workload, options));
  const usageError =
    input.undo && input.update === true
      ? '--undo and --update cannot be combined'
      : input.usageError;
  const refuse: Connector | undefined =
    usageError === undefined
      ? undefined
      : (inner) => Promise.resolve(reportShellError(inner, usageError, SHELL_EXIT_USAGE));
  return runChange(
    shell,
    input,
    (context) => dispatch({ ...context, workload, input, given }),
    refuse,
  );
}

async function dispatch(session: Session): Promise<PlanOutcome> {
  const { shell, workload, input } = session;
  const found = findUnfinishedSetup(session);
  if (!found.ok) return fail({ errors: [found.fault], code: SHELL_EXIT_USAGE });
  const progress = found.value;
  const current = await fetchCib(shell);
  if (!current.ok) return daemonFailure(current.fault);
  const { cib } = current.value;
  if (progress === undefined || (await namesOtherSetup(session, cib, progress))) {
    const repeat = input.update === true ? updateSetup : repeatSetup;
    if (!input.undo) return (await repeat(session, cib)) ?? startSetup(session, {});
    const others = session.unfinished.flatMap(({ undoCommand }) => undoCommand ?? []);
    return fail([
      `there is no unfinished crm setup ${workload.name} to roll back${others.length > 0 ? ' with these options' : ''}`,
      ...others.map((command) => `another setup is unfinished; to roll it back, run ${command}`),
    ]);
  }
  return continueSetup(session, progress, cib);
}

async function continueSetup(
  session: Session,
  progress: SetupProgress,
  cib: XmlElement,
): Promise<PlanOutcome> {
  const { workload, input, running } = session;
  const { plan, answers, started, wasManaged } = progress;
  const name = setupName(workload, answers);
  if (running?.subject === name) return fail(running.error);
  if (!input.undo && plan.steps.slice(0, started).some(isResumable))
    return resumeSetup(session, progress, cib);
  const obstacle = findRollbackObstacle(workload, cib, progress);
  if (obstacle !== undefined) return fail({ errors: [obstacle], code: SHELL_EXIT_UNSAFE });
  return input.undo
    ? ok(rollbackChange(session, progress, wasManaged))
    : restartSetup(session, progress, cib);
}

/** Rolls back a setup that cannot be resumed, and starts it again. */
async function restartSetup(
  session: Session,
  progress: SetupProgress,
  cib: XmlElement,
): Promise<PlanOutcome> {
  const { shell, workload, input } = session;
  const { answers } = progress;
  // The administrator may have completed the setup by hand, and a rollback would then damage a running service.
  const values = workload.describe(answers).claims?.flatMap((each) => each ?? []) ?? [];
  if (findValueConflicts(cib, values).length > 0) {
    const error = `an interrupted setup is recorded, but a resource now uses its address or mount point; if that setup was completed by hand, run crm cluster changes --discard ${setupName(workload, answers)}`;
    return fail({ errors: [error], code: SHELL_EXIT_UNSAFE });
  }
  shell.io.out(
    'An earlier setup was interrupted. It is rolled back before the setup starts again.\nIf the new plan is not applied, the next attempt needs all options.\n',
  );
  const errors = input.dryRun ? (await checkCluster(shell)).errors : [];
  if (errors.length > 0) return fail(errors);
  return ok({
    ...rollbackChange(session, progress, true),
    notes: input.dryRun ? ['The new plan can be made only after the rollback.'] : [],
    next: (context) => startSetup({ ...session, ...context }, answers),
  });
}

async function startSetup(session: Session, earlier: AnyAnswers): Promise<PlanOutcome> {
  const { shell, nodes, workload, running, input } = session;
  if (running !== undefined && !input.dryRun) return fail(running.error);
  const cluster = await checkCluster(shell);
  if (cluster.errors.length > 0) return fail(cluster.errors);
  const answers = await collectAnswers(session, earlier);
  if (!answers.ok) return fail({ errors: answers.fault, code: SHELL_EXIT_USAGE });
  const shared = findSharedWithUnfinished(session, answers.value);
  if (shared !== undefined) return fail({ errors: [shared], code: SHELL_EXIT_USAGE });
  const current = await fetchCib(shell);
  if (!current.ok) return daemonFailure(current.fault);
  const { cib } = current.value;
  if (
    isHotStandbyOnly(readConfiguration(cib).configuration) &&
    workload.describe(answers.value).isHotStandby !== true
  )
    return fail([
      `this cluster has no fencing, so it runs only hot standbys (crm setup service --hot-standby); for any other service, ${ADD_FENCING}`,
    ]);
  shell.io.out(`Checking ${nodes.map(({ name }) => name).join(' and ')} …\n`);
  const links = await readRingLinks(shell);
  const given = { ...earlier, ...session.given };
  const planned = await workload.plan({ nodes, cib, answers: answers.value, given, links });
  if (!planned.ok) return planned;
  const plan = planned.value;
  const { password, ...stored } = answers.value;
  const progress = { plan, answers: stored, started: 0, wasManaged: false };
  return ok({
    ...setupChange(session, progress, password),
    losses: plan.losses,
    warnings: [...cluster.warnings, ...plan.warnings],
    notes: plan.notes,
    recheck: () => findChangedResources(shell, cib),
  });
}

/** A rollback must never remove resources that were configured by hand while the user read the plan. */
async function findChangedResources(
  shell: CrmShell,
  planned: XmlElement,
): Promise<string | undefined> {
  const current = await fetchCib(shell);
  const ids = (cib: XmlElement): string =>
    everyResourceElement(cib)
      .map(({ attributes }) => attributes['id'])
      .join(' ');
  if (!current.ok) return current.fault.message;
  return ids(current.value.cib) !== ids(planned)
    ? 'the resources have changed since the plan was made; run the command again'
    : undefined;
}

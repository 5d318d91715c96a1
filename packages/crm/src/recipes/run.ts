/** Runs a recipe: collects the answers, checks the nodes, prints the plan, obtains confirmation, and applies it. */
import type { SetupAnswers } from '@holdfast/bootstrap';
import type { XmlElement } from '@holdfast/cib';
import { everyResourceElement } from '@holdfast/crm-language';
import { fetchCib } from '../core/cib/change.ts';
import {
  askConfirmation,
  type CrmShell,
  printShellWarning,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../core/shell.ts';
import { collectAnswers } from './answers.ts';
import { applyPlan, rollBack } from './apply.ts';
import { checkCluster } from '../change/cluster-checks.ts';
import { confirmPlan } from '../change/confirm.ts';
import { findValueConflicts } from '../workloads/common/objects.ts';
import {
  isResumable,
  PASSWORD_OPTION,
  type Recipe,
  RECIPE_DIRECTORY,
} from '../workloads/common/plan.ts';
import { isOwnerRunning, newRecord, readRecord, type RecipeRecord } from './record.ts';
import { namesOtherSetup, repeatSetup } from './repeat.ts';
import { readRingLinks } from '../workloads/common/replication/ring-links.ts';
import { resumeAdvice, resumeSetup } from './resume.ts';
import { printPlan, type RecipeInput, type Session } from './session.ts';
import { reportDryRun, reportObstacles, withSetupReport } from '../change/report.ts';
import { withRecipeNodes } from '../change/nodes.ts';

export function runRecipe(
  outer: CrmShell,
  definition: Recipe,
  input: RecipeInput,
): Promise<ShellExitCode> {
  return withSetupReport(outer, input, async (shell, report) => {
    if (input.usageError !== undefined)
      return reportShellError(shell, input.usageError, SHELL_EXIT_USAGE);
    return withRecipeNodes(shell, (nodes) =>
      dispatch({ shell, nodes, recipe: definition.name, definition, input, report, to: input.to }),
    );
  });
}

async function dispatch(session: Session): Promise<ShellExitCode> {
  const { shell, recipe, input } = session;
  const stored = await readRecord(session);
  if (!stored.ok) return reportShellError(shell, stored.fault);
  const record = stored.value;
  const current = await fetchCib(shell);
  if (!current.ok) return reportShellDaemonFault(shell, current.fault);
  const { cib } = current.value;
  if (record === undefined || (await namesOtherSetup(session, cib, record.plan)))
    return input.undo
      ? reportShellError(shell, `there is no unfinished crm setup ${recipe} to roll back`)
      : ((await repeatSetup(session, cib)) ?? startSetup(session, {}));
  return continueSetup(session, record, cib);
}

async function continueSetup(
  session: Session,
  record: RecipeRecord,
  cib: XmlElement,
): Promise<ShellExitCode> {
  const { shell, nodes, recipe, input } = session;
  const { owner, plan, started } = record;
  if (owner !== null && (await isOwnerRunning(nodes, owner)))
    return reportShellError(
      shell,
      `crm setup ${recipe} is already running on ${owner.node} (PID ${owner.pid}); wait until it has finished`,
    );
  if (input.undo) return confirmAndRollBack(session, record, record.wasManaged);
  if (plan.steps.slice(0, started).some(isResumable)) return resumeSetup(session, record, cib);
  return restartSetup(session, record);
}

/** Rolls back a setup that cannot be resumed, and starts it again. */
async function restartSetup(session: Session, record: RecipeRecord): Promise<ShellExitCode> {
  const { shell, recipe, input } = session;
  const { answers } = record.plan;
  const current = await fetchCib(shell);
  if (!current.ok) return reportShellDaemonFault(shell, current.fault);
  // The administrator may have completed the setup by hand, and a rollback would then damage a running service.
  const own = ['address', 'datastore-address', ...('with' in answers ? [] : ['mount'])];
  const values = own.flatMap((name) => answers[name] ?? []);
  const [conflict] = findValueConflicts(current.value.cib, values);
  if (conflict !== undefined)
    return reportShellError(
      shell,
      `an interrupted setup is recorded, but a resource now uses its address or mount point; if that setup was completed by hand, delete ${RECIPE_DIRECTORY}/${recipe}.json on both nodes`,
      SHELL_EXIT_UNSAFE,
    );
  shell.io.out(
    'An earlier setup was interrupted. It is rolled back before the setup starts again.\n',
  );
  const code = await confirmAndRollBack(session, record, true);
  if (code !== SHELL_EXIT_OK) return code;
  if (!input.dryRun) return startSetup(session, answers);
  const { errors } = await checkCluster(shell);
  if (errors.length > 0) return reportObstacles(shell, errors);
  shell.io.out('The new plan can be made only after the rollback.\n');
  return reportDryRun(shell, session.report);
}

/** A record can be weeks old, and its resources may be in production by now. */
async function confirmAndRollBack(
  session: Session,
  record: RecipeRecord,
  needsConsent: boolean,
): Promise<ShellExitCode> {
  const { shell, recipe, input, report } = session;
  const proceed = (): Promise<ShellExitCode> => {
    report.changed(`to finish the rollback, run crm setup ${recipe} --undo`);
    return rollBack(session, record, input.dryRun);
  };
  if (input.dryRun || !needsConsent || input.yes) return proceed();
  await rollBack(session, record, true);
  if (record.wasManaged)
    printShellWarning(shell, 'the rollback will stop and delete the resources');
  return (await askConfirmation(shell, 'Roll back these steps?'))
    ? proceed()
    : reportShellError(
        shell,
        'nothing was changed; to roll back without a prompt, add --yes',
        SHELL_EXIT_UNSAFE,
      );
}

/** `earlier` holds the answers of an interrupted setup, which the command line can override. */
async function startSetup(session: Session, earlier: SetupAnswers): Promise<ShellExitCode> {
  const { shell, nodes, definition, input } = session;
  const cluster = await checkCluster(shell);
  if (cluster.errors.length > 0) return reportObstacles(shell, cluster.errors);
  const answers = await collectAnswers(session, earlier);
  if (!answers.ok) return reportObstacles(shell, answers.fault, SHELL_EXIT_USAGE);
  const current = await fetchCib(shell);
  if (!current.ok) return reportShellDaemonFault(shell, current.fault);
  shell.io.out(`Checking ${nodes.map(({ name }) => name).join(' and ')} …\n`);
  const planned = await definition.plan({
    nodes,
    cib: current.value.cib,
    answers: answers.value,
    links: await readRingLinks(shell),
  });
  if (!planned.ok) return reportObstacles(shell, planned.fault);
  const plan = planned.value;
  printPlan(shell, plan, cluster.warnings);
  if (input.dryRun) return reportDryRun(shell, session.report);
  const confirmed = await confirmPlan(shell, plan.losses, input);
  if (!confirmed.ok) return reportObstacles(shell, confirmed.fault, SHELL_EXIT_UNSAFE);
  if (await hasOtherSetupStarted(session, current.value.cib))
    return reportShellError(
      shell,
      'resources are being set up or have changed since the plan was made; run the command again',
    );
  session.report.changed(resumeAdvice(session));
  return applyPlan(session, newRecord(plan), answers.value[PASSWORD_OPTION]);
}

/** The user may take any amount of time to confirm, and a rollback must never remove the work of another setup. */
async function hasOtherSetupStarted(session: Session, planned: XmlElement): Promise<boolean> {
  const record = await readRecord(session);
  const current = await fetchCib(session.shell);
  if (record.ok && record.value !== undefined) return true;
  const ids = (cib: XmlElement): string =>
    everyResourceElement(cib)
      .map(({ attributes }) => attributes['id'])
      .join(' ');
  return current.ok && ids(current.value.cib) !== ids(planned);
}

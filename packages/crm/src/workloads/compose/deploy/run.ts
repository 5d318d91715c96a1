/**
 * Implements `crm setup deploy`. Both versions are stored on both nodes, and the deployment is recorded, before the
 * project stops. Every later step can be repeated, so either node can finish an interrupted deployment.
 */
import { resolve } from 'node:path';
import { fail, parseDurationLeniently, type Result } from '@holdfast/base';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { confirmPlan, type Consent } from '../../../change/confirm.ts';
import { currentOwner } from '../../../change/lock.ts';
import {
  reportDryRun,
  reportObstacles,
  type SetupReport,
  withSetupReport,
} from '../../../change/report.ts';
import { withRecipeNodes } from '../../../change/nodes.ts';
import type { StepResult } from '../../common/host-steps.ts';
import { readCurrentVersion, storePath } from '../versions.ts';
import { composeTimeouts } from '../plan.ts';
import {
  type Deployment,
  endDeployment,
  installRelease,
  readDeployment,
  type Release,
  runQuietly,
  writeDeployment,
} from './install.ts';
import { type DeployPlan, planDeploy } from './plan.ts';
import {
  endOverride,
  raiseTimeouts,
  readTarget,
  setLocalStorage,
  stopProject,
  type Target,
  tryProject,
} from './resource.ts';

type DeployOptions = Consent & {
  readonly name: string;
  readonly compose?: string | undefined;
  readonly local: readonly string[];
  readonly timeout?: string | undefined;
  readonly dryRun: boolean;
  readonly json: boolean;
};

type DeployInput = DeployOptions & { readonly report: SetupReport };

export function runDeploy(outer: CrmShell, options: DeployOptions): Promise<ShellExitCode> {
  return withSetupReport(outer, options, (shell, report) =>
    dispatch(shell, { ...options, report }),
  );
}

async function dispatch(shell: CrmShell, input: DeployInput): Promise<ShellExitCode> {
  const { timeout } = input;
  if (timeout !== undefined && !/^[1-9]\d{0,4}(s|m|min|h)?$/.test(timeout))
    return reportShellError(
      shell,
      `--timeout ${timeout}: expected a duration such as 30s or 5m`,
      SHELL_EXIT_USAGE,
    );
  return withRecipeNodes(shell, async ([one, other]) => {
    const target = await readTarget(shell, other.isLocal ? [other, one] : [one, other], input.name);
    if (!target.ok) return reportShellError(shell, target.fault);
    const pending = await readDeployment(target.value);
    if (!pending.ok) return reportShellError(shell, pending.fault);
    return pending.value === undefined
      ? start(target.value, input)
      : resume(target.value, input, pending.value);
  });
}

async function start(target: Target, input: DeployInput): Promise<ShellExitCode> {
  const { shell, nodes, id, settings } = target;
  if (target.isDisabled)
    return reportShellError(
      shell,
      `${id} is stopped, so a new version could not be checked; run crm resource start ${input.name}`,
    );
  shell.io.out(`Checking the files and images on ${nodes[0].name} …\n`);
  const local = [
    ...new Set([...settings.local, ...input.local.flatMap((each) => each.split(','))]),
  ];
  const planned = await planDeploy(
    { ...target, settings: { ...settings, local } },
    input.compose && resolve(input.compose),
  );
  if (!planned.ok) return reportObstacles(shell, planned.fault);
  return confirmAndDeploy(target, input, planned.value, local);
}

async function confirmAndDeploy(
  target: Target,
  input: DeployInput,
  plan: DeployPlan,
  local: readonly string[],
): Promise<ShellExitCode> {
  const { shell, settings } = target;
  const restarts =
    plan.changes.length > 0 || local.length > settings.local.length || !target.isRunning;
  printDeployPlan(target, plan, restarts);
  const report = restarts || !plan.isPeerCurrent ? input.report : undefined;
  if (input.dryRun) return reportDryRun(shell, report);
  const confirmed = await confirmPlan(shell, plan.losses, input);
  if (!confirmed.ok) return reportObstacles(shell, confirmed.fault, SHELL_EXIT_UNSAFE);
  report?.changed();
  const ready = await stage(target, plan);
  if (!ready.ok)
    return reportObstacles(shell, [ready.fault, 'the running version was not changed']);
  const deployment = {
    next: { version: plan.version, local },
    previous: plan.previous && { version: plan.previous, local: settings.local },
    owner: await ownerOf(target),
  };
  return restarts ? deploy(ready.value, deployment, input) : repair(ready.value, deployment);
}

function printDeployPlan({ shell, nodes, id }: Target, plan: DeployPlan, restarts: boolean): void {
  for (const change of plan.changes) shell.io.out(`  ${change}\n`);
  shell.io.out(
    restarts
      ? `This version will be copied to ${nodes[1].name}, and ${id} will be restarted. A rollback does not revert changes to the data, such as migrations.\n`
      : `This version is already deployed. Anything that ${nodes[1].name} lacks will be copied, without a restart.\n`,
  );
  for (const warning of plan.warnings) printShellWarning(shell, warning);
  for (const { description, token } of plan.losses)
    printShellWarning(shell, `${description} (confirm with --overwrite ${token})`);
}

/** The prompt and the copy can take any amount of time, so the cluster is examined again afterwards. */
async function stage(
  target: Target,
  { steps, project, previous }: DeployPlan,
): Promise<Result<Target, string>> {
  const { shell, nodes, id, settings } = target;
  shell.io.out('Storing the files and images on both nodes …\n');
  const stored = await runQuietly(target, steps);
  if (!stored.ok) return stored;
  const raised = await raiseTimeouts(target, composeTimeouts(project));
  if (!raised.ok) return raised;
  const fresh = await readTarget(shell, nodes, id);
  const current = await readCurrentVersion(nodes, settings);
  if (!current.ok) return current;
  const pending = await readDeployment(target);
  if (!pending.ok) return pending;
  const isOvertaken =
    pending.value !== undefined || (previous !== undefined && previous.id !== current.value?.id);
  return isOvertaken
    ? fail('another deployment has started since the plan was made; run the command again')
    : fresh;
}

async function resume(
  target: Target,
  input: DeployInput,
  deployment: Deployment,
): Promise<ShellExitCode> {
  const { shell, nodes, id } = target;
  const action = deployment.failure === undefined ? 'finished' : 'rolled back';
  shell.io.out(
    `The interrupted deployment of version ${deployment.next.version.id} will be ${action}, and ${id} will be restarted. Later changes need another deployment.\n`,
  );
  if (input.dryRun) return reportDryRun(shell, input.report);
  const confirmed = await confirmPlan(shell, [], input);
  if (!confirmed.ok) return reportObstacles(shell, confirmed.fault, SHELL_EXIT_UNSAFE);
  const pending = await readDeployment(target);
  if (!pending.ok) return reportShellError(shell, pending.fault);
  if (pending.value === undefined)
    return reportShellError(shell, 'another command has finished this deployment');
  input.report.changed();
  const code = await deploy(target, { ...pending.value, owner: await ownerOf(target) }, input);
  // The file may have changed since, so success must not be reported for it without a comparison.
  if (code !== SHELL_EXIT_OK || input.compose === undefined) return code;
  const fresh = await readTarget(shell, nodes, id);
  return fresh.ok ? start(fresh.value, input) : reportShellError(shell, fresh.fault);
}

async function repair(target: Target, deployment: Deployment): Promise<ShellExitCode> {
  const installed = await installRelease(target, deployment.next);
  const ended = installed.ok ? await endDeployment(target, deployment, deployment.next) : installed;
  return ended.ok
    ? conclude(target, 'Both nodes have the deployed version.')
    : reportShellError(target.shell, ended.fault);
}

async function deploy(
  target: Target,
  deployment: Deployment,
  { timeout }: DeployInput,
): Promise<ShellExitCode> {
  const { next, failure } = deployment;
  if (failure !== undefined) return rollBack(target, deployment, failure);
  const recorded = await writeDeployment(target, deployment);
  if (!recorded.ok) return abandon(target, recorded.fault);
  const installed = await switchTo(target, next, 'new');
  const tried = installed.ok
    ? await tryProject(target, 'new', parseDurationLeniently(timeout))
    : installed;
  if (!tried.ok) return rollBack(target, deployment, tried.fault);
  const ended = await finish(target, deployment, next);
  return ended.ok
    ? conclude(target, `The new version runs on ${tried.value}, and is installed on both nodes.`)
    : abandon(target, ended.fault);
}

async function rollBack(
  target: Target,
  deployment: Deployment,
  failure: string,
): Promise<ShellExitCode> {
  const { shell, settings } = target;
  const { next, previous } = deployment;
  reportShellError(shell, `the new version has failed: ${failure}`);
  if (previous === undefined) {
    const ended = await finish(target, deployment, next);
    return ended.ok
      ? reportShellError(shell, 'there is no version to roll back to; deploy a corrected one')
      : abandon(target, ended.fault);
  }
  // The rollback must also take place if one node cannot record it.
  await writeDeployment(target, { ...deployment, failure });
  const installed = await switchTo(target, previous, 'previous');
  if (!installed.ok) return abandon(target, installed.fault);
  const tried = await tryProject(target, 'previous');
  const ended = await finish(target, deployment, previous);
  if (!ended.ok) return abandon(target, ended.fault);
  shell.io.out(
    `The rejected files are kept in ${storePath(settings, next.version.id, 'files.tar')}.\n`,
  );
  if (!tried.ok)
    return reportObstacles(shell, [
      `the previous version has failed too: ${tried.fault}`,
      'the new version may have changed the data; restore the data, or deploy a corrected version',
    ]);
  await conclude(
    target,
    `The deployment was rolled back. The previous version runs on ${tried.value}.`,
  );
  return SHELL_EXIT_FAILED;
}

async function switchTo(target: Target, release: Release, adjective: string): Promise<StepResult> {
  target.shell.io.out(`Restarting ${target.id} with the ${adjective} version …\n`);
  const stopped = await stopProject(target);
  const set = stopped.ok ? await setLocalStorage(target, release.local) : stopped;
  return set.ok ? installRelease(target, release) : set;
}

async function finish(
  target: Target,
  deployment: Deployment,
  installed: Release,
): Promise<StepResult> {
  const released = await endOverride(target);
  return released.ok ? endDeployment(target, deployment, installed) : released;
}

async function abandon(target: Target, error: string): Promise<ShellExitCode> {
  await endOverride(target);
  return reportObstacles(target.shell, [
    error,
    `the deployment is incomplete; correct the problem and run crm setup deploy ${target.id} again`,
  ]);
}

/** The last preflight results may date from the middle of the deployment. */
async function conclude({ shell, id }: Target, text: string): Promise<ShellExitCode> {
  const examined = await callDaemonFromShell(shell, 'resource.preflight', { resources: [id] });
  for (const { node, problems } of examined.ok ? examined.value.records : [])
    for (const { message } of problems) printShellWarning(shell, `${node}: ${message}`);
  shell.io.out(`${text}\n`);
  return SHELL_EXIT_OK;
}

async function ownerOf({ shell, nodes }: Target): Promise<Deployment['owner']> {
  const owner = await currentOwner(shell, nodes);
  return owner.ok ? owner.value : null;
}

/** Restarts a project with a stored version, and rolls back if that fails. Every part of this can be repeated. */
import { fail, parseDurationLeniently, ok } from '@holdfast/base';
import { callDaemonFromShell, printShellWarning, reportShellError } from '../../../core/shell.ts';
import type { StepResult } from '../../common/host-steps.ts';
import { storePath } from '../versions.ts';
import { type Deployment, endDeployment, installRelease, type Release } from './install.ts';
import { endOverride, setLocalStorage, stopProject, type Target, tryProject } from './resource.ts';
import type { Outcome } from '../../../change/plan.ts';

/** Replaces the deployment in the record. */
type Save = (deployment: Deployment) => Promise<unknown>;

/** Returns the closing message. A failure is settled if both nodes have the same version afterward. */
export async function switchVersion(
  target: Target,
  deployment: Deployment,
  timeout: string | undefined,
  save: Save,
): Promise<Outcome<string>> {
  const { next, failure } = deployment;
  if (failure !== undefined) return rollBack(target, deployment, failure, save);
  const installed = await switchTo(target, next, 'new');
  const tried = installed.ok
    ? await tryProject(target, 'new', parseDurationLeniently(timeout))
    : installed;
  if (!tried.ok) return rollBack(target, deployment, tried.fault, save);
  const ended = await finish(target, deployment, next);
  return ended.ok
    ? ok(`The new version runs on ${tried.value}, and is installed on both nodes.`)
    : abandon(target, ended.fault);
}

async function rollBack(
  target: Target,
  deployment: Deployment,
  failure: string,
  save: Save,
): Promise<Outcome<never>> {
  const { shell, settings } = target;
  const { next, previous } = deployment;
  const settled = (...errors: readonly string[]): Outcome<never> =>
    fail({ errors, isSettled: true });
  reportShellError(shell, `the new version has failed: ${failure}`);
  if (previous === undefined) {
    const ended = await finish(target, deployment, next);
    return ended.ok
      ? settled('there is no version to roll back to; deploy a corrected one')
      : abandon(target, ended.fault);
  }
  // The rollback must also take place if one node cannot record it.
  await save({ ...deployment, failure });
  const installed = await switchTo(target, previous, 'previous');
  if (!installed.ok) return abandon(target, installed.fault);
  const tried = await tryProject(target, 'previous');
  const ended = await finish(target, deployment, previous);
  if (!ended.ok) return abandon(target, ended.fault);
  shell.io.out(
    `The rejected files are kept in ${storePath(settings, next.version.id, 'files.tar')}.\n`,
  );
  if (!tried.ok)
    return settled(
      `the previous version has failed too: ${tried.fault}`,
      'the new version may have changed the data; restore the data, or deploy a corrected version',
    );
  await printPreflight(target);
  shell.io.out(`The deployment was rolled back. The previous version runs on ${tried.value}.\n`);
  return settled();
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

async function abandon(target: Target, error: string): Promise<Outcome<never>> {
  await endOverride(target);
  return fail(error);
}

/** The last preflight results may date from the middle of the deployment. */
export async function printPreflight({ shell, id }: Target): Promise<void> {
  const examined = await callDaemonFromShell(shell, 'resource.preflight', { resources: [id] });
  for (const { node, problems } of examined.ok ? examined.value.records : [])
    for (const { message } of problems) printShellWarning(shell, `${node}: ${message}`);
}

/** Ends a setup. It is finished once its service is served, however long the other node still needs for its copy. */
import { fail, ok, type Result } from '@holdfast/base';
import { findingBlocks } from '@holdfast/findings';
import type { NodePair } from '../change/nodes.ts';
import type { Outcome } from '../change/plan.ts';
import { callDaemonFromShell, type CrmShell } from '../core/shell.ts';
import type { RecipePlan } from '../workloads/common/plan.ts';
import { waitUntilServed, waitUntilServing } from '../workloads/common/readiness.ts';
import { commitEdits, withoutOverride } from '../workloads/common/override.ts';
import { metaEdit } from '../workloads/common/setting-updates.ts';
import { waitUntilRedundant } from './redundancy.ts';

export async function finishSetup(
  shell: CrmShell,
  { goal, started = [], trialGroup }: RecipePlan,
): Promise<Outcome<string>> {
  const served = await waitUntilServed(shell, goal ?? { dependents: started });
  if (!served.ok || trialGroup === undefined) return served;
  const tied = await commitEdits(
    shell,
    trialGroup,
    withoutOverride(trialGroup),
    metaEdit(trialGroup, 'critical', 'true'),
  );
  return tied.ok ? served : tied;
}

/** Returns the closing message when the service could fail over. */
export async function waitForStandby(
  shell: CrmShell,
  nodes: NodePair,
  name: string,
  plan: RecipePlan,
): Promise<Outcome<string>> {
  const ready = await waitUntilReady(shell, nodes, plan);
  if (!ready.ok)
    return fail([
      ready.fault,
      `${name} is set up, but cannot fail over yet; correct the problem and run crm resource cleanup, or remove it with crm setup remove ${name}`,
    ]);
  return ok(['', ready.value, ...plan.summary, await rehearsalAdvice(shell)].join('\n'));
}

async function waitUntilReady(
  shell: CrmShell,
  nodes: NodePair,
  { goal, started }: RecipePlan,
): Promise<Result<string, string>> {
  if (goal !== undefined) return waitUntilRedundant(shell, nodes, goal);
  return started === undefined ? ok('The resources run.') : waitUntilServing(shell, started);
}

/** Includes the power cycles if the fence devices have yet to be proven. */
async function rehearsalAdvice(shell: CrmShell): Promise<string> {
  const readiness = await callDaemonFromShell(shell, 'cluster.readiness', {});
  const { causes = [], unproven = [] } = readiness.ok ? readiness.value : {};
  if (causes.some((cause) => findingBlocks(cause, 'rehearsal')))
    return '\nBefore crm cluster rehearse can prove the failover, fix the problems that this command lists:\n\n    crm explain readiness';
  const shouldCycle =
    unproven.some(({ code }) => code === 'not-drilled') &&
    !causes.some((cause) => findingBlocks(cause, 'power-cycle'));
  return `\nBefore you rely on the cluster, rehearse a failover:\n\n    crm cluster rehearse${shouldCycle ? ' --power-cycle' : ''}`;
}

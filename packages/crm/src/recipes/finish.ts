/** Ends a setup. It is finished once its service is served, however long the other node still needs for its copy. */
import { assert, fail, ok, type Result } from '@holdfast/base';
import { findingBlocks } from '@holdfast/findings';
import { type NodePair, startingWith } from '../change/nodes.ts';
import type { Outcome } from '../change/plan.ts';
import { callDaemonFromShell, type CrmShell } from '../core/shell.ts';
import type { RecipeGoal, RecipePlan } from '../workloads/common/plan.ts';
import {
  examinedProgress,
  nodeWithRole,
  resourceProgress,
  STALL_MS,
  waitUntilServed,
  waitUntilServing,
} from '../workloads/common/readiness.ts';
import { commitEdits, withoutOverride } from '../workloads/common/override.ts';
import { metaEdit } from '../workloads/common/setting-updates.ts';
import { followProgress, type Progress, startCopyMeter } from '../change/progress.ts';
import { readStatusWithFindings } from '../core/status.ts';
import { STORAGE } from './workloads.ts';

export async function finishSetup(
  shell: CrmShell,
  { goal, started = [], trialGroup }: RecipePlan,
): Promise<Outcome<string>> {
  const wanted = goal ?? { dependents: started };
  const served = await waitUntilServed(shell, wanted, { newChecks: wanted.dependents });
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

/** Returns the lasting weaknesses, and a sentence that states where the resources run. */
function waitUntilRedundant(
  shell: CrmShell,
  nodes: NodePair,
  goal: RecipeGoal,
): Promise<Result<string, string>> {
  const meter = startCopyMeter();
  return followProgress(
    shell,
    STALL_MS + (goal.bootMs ?? 0),
    async (): Promise<Progress<string>> => {
      const status = await readStatusWithFindings(shell);
      if (!status.ok) return { kind: 'failed', error: status.fault.message };
      const resources = resourceProgress(status.value, goal);
      const primary = nodeWithRole(status.value.found, goal.replicated, 'Promoted');
      if (resources.kind === 'failed' || primary === undefined) return resources;
      const pair = startingWith(nodes, primary.name);
      const [copying] = STORAGE.flatMap(
        ({ copyProgress }) => copyProgress(pair, goal.replica, meter) ?? [],
      );
      assert(copying !== undefined, `a workload follows the replica ${goal.replica.kind}`);
      const replication = await copying;
      if (replication.kind === 'done')
        return resources.kind === 'done'
          ? examinedProgress(shell, (each) => resourceProgress(each, goal))
          : resources;
      // While no data is being transferred, the cluster's status gives the more specific reason.
      const isIdle = replication.kind === 'pending' && (replication.position ?? 0) === 0;
      return isIdle && resources.kind === 'pending' ? resources : replication;
    },
  );
}

/** Waits until the replicated data of a recipe has a second copy that could take over. */
import { assert, type Result } from '@holdfast/base';
import type { CrmShell } from '../core/shell.ts';
import { readStatusWithFindings } from '../core/status.ts';
import { type NodePair, startingWith } from '../change/nodes.ts';
import type { RecipeGoal } from '../workloads/common/plan.ts';
import { followProgress, type Progress, startCopyMeter } from '../change/progress.ts';
import {
  STALL_MS,
  examinedProgress,
  resourceProgress,
  nodeWithRole,
} from '../workloads/common/readiness.ts';
import { STORAGE } from './workloads.ts';

/** Returns the lasting weaknesses, and a sentence that states where the resources run. */
export function waitUntilRedundant(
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

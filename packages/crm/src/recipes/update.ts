/** Implements `crm setup update`. */
import { type RecipeUpdate, recipeUpdates } from '@holdfast/crm-status';
import type { Cluster } from '@holdfast/status';
import {
  type CrmShell,
  reportShellDaemonFault,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../core/shell.ts';
import { readCrmStatus } from '../core/status.ts';
import {
  carryOutLinkPlan,
  inspectAndPlanLink,
  type LinkPlan,
  type LinkTask,
} from '../workloads/volume/secure/change.ts';
import { planTuning } from '../workloads/volume/secure/plan.ts';
import { confirmPlan } from '../change/confirm.ts';
import { type NodePair, withNodePair, findHostObstacle } from '../change/nodes.ts';
import { moveReplication, selectReplicated } from './move-replication.ts';
import { runCrmCommands } from '../workloads/common/resources.ts';
import { reportDryRun, reportObstacles } from '../change/report.ts';

type UpdateInput = {
  readonly name?: string | undefined;
  readonly replicationNetwork?: string | undefined;
  readonly yes: boolean;
  readonly dryRun: boolean;
};

type VolumeUpdate = { readonly task: LinkTask; readonly plan: LinkPlan };

/** A volume that cannot be updated does not hold back the other updates. */
type VolumeUpdates = {
  readonly volumes: readonly VolumeUpdate[];
  readonly errors: readonly string[];
};

export async function updateSetups(shell: CrmShell, input: UpdateInput): Promise<ShellExitCode> {
  const { name, replicationNetwork: network } = input;
  const status = await readCrmStatus(shell);
  if (!status.ok) return reportShellDaemonFault(shell, status.fault);
  const { found } = status.value;
  if (network !== undefined) return moveReplication(shell, found, { ...input, network });
  const resources = selectVolumes(found, name);
  const isKnown = resources.length > 0 || found.resources.some(({ xmlId }) => xmlId === name);
  if (name !== undefined && !isKnown)
    return reportObstacles(shell, [
      `there is no service or volume named ${name}; crm status lists the groups`,
    ]);
  const services = recipeUpdates(found).filter(({ service, companion }) =>
    [undefined, service, companion].includes(name),
  );
  const update = (volumes: VolumeUpdates): Promise<ShellExitCode> =>
    applyUpdates(shell, services, volumes, input);
  if (resources.length === 0) return update({ volumes: [], errors: [] });
  const withoutVolumes = (reason: string): Promise<ShellExitCode> =>
    update({ volumes: [], errors: [`cannot check ${resources.join(', ')}: ${reason}`] });
  const obstacle = findHostObstacle(shell);
  if (obstacle !== undefined) return withoutVolumes(obstacle);
  const done = await withNodePair(shell, async (nodes) =>
    update(await planVolumeUpdates(nodes, resources)),
  );
  return done.ok ? done.value : withoutVolumes(done.fault);
}

/** Returns the DRBD resources. `name` is such a resource, its resource in the cluster, or a service that uses it. */
function selectVolumes(found: Cluster, name: string | undefined): readonly string[] {
  // The files can be changed only in a pair. A user who names a volume is told so.
  if (name === undefined && found.nodes.length !== 2) return [];
  return [...new Set(selectReplicated(found, name).flatMap(({ volume }) => volume ?? []))];
}

export async function planVolumeUpdates(
  nodes: NodePair,
  resources: readonly string[],
): Promise<VolumeUpdates> {
  const volumes: VolumeUpdate[] = [];
  const errors: string[] = [];
  for (const resource of resources) {
    const task: LinkTask = { nodes, resource, planner: (pair) => planTuning(pair, resource) };
    const plan = await inspectAndPlanLink(task);
    if (!plan.ok) errors.push(`cannot update the volume ${resource}: ${plan.fault}`);
    else if (plan.value.changes.length > 0) volumes.push({ task, plan: plan.value });
  }
  return { volumes, errors };
}

export async function applyUpdates(
  shell: CrmShell,
  services: readonly RecipeUpdate[],
  { volumes, errors }: VolumeUpdates,
  { yes, dryRun }: UpdateInput,
): Promise<ShellExitCode> {
  const finish = (more: readonly string[]): ShellExitCode =>
    errors.length + more.length > 0 ? reportObstacles(shell, [...errors, ...more]) : SHELL_EXIT_OK;
  const texts = [...volumes.flatMap(describeVolumeUpdate), ...services.map(({ text }) => text)];
  if (texts.length === 0) {
    if (errors.length === 0) shell.io.out('Nothing needs to be updated.\n');
    return finish([]);
  }
  shell.io.out(`Plan:\n${texts.map((text) => `  - ${text}\n`).join('')}`);
  if (dryRun) {
    reportDryRun(shell);
    return finish([]);
  }
  const confirmed = await confirmPlan(shell, [], { yes, overwrite: [] });
  if (!confirmed.ok) return finish(confirmed.fault);
  const failures: string[] = [];
  for (const [index, { task, plan }] of volumes.entries())
    failures.push(...(await carryOutLinkPlan(shell, task, plan, !yes || index > 0)));
  if (services.length === 0) return finish(failures);
  const applied = await runCrmCommands(
    shell,
    services.flatMap(({ commands }) => commands),
  );
  if (applied.ok) shell.io.out('The services have been updated.\n');
  else failures.push(`${applied.fault}; to continue, repeat the command`);
  return finish(failures);
}

function describeVolumeUpdate({ task, plan }: VolumeUpdate): readonly string[] {
  return plan.changes.map(({ node, file, settings, activation }) => {
    const reload = activation === 'none' ? '' : `, and run drbdadm adjust ${task.resource}`;
    return `${node}: add "${settings.join(' ')}" to ${file.path}${reload}`;
  });
}

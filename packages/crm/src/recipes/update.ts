/** Implements `crm setup update`. */
import {
  type RecipeUpdate,
  recipeUpdates,
  type ChangeIdentity,
  readClusterFromXml,
} from '@holdfast/crm-status';
import { hideDrbdSecrets } from '@holdfast/drbd';
import type { Cluster } from '@holdfast/status';
import { fail, ok } from '@holdfast/base';
import {
  type CrmShell,
  type ShellExitCode,
  reportShellError,
  SHELL_EXIT_FAILED,
} from '../core/shell.ts';
import {
  carryOutLinkPlan,
  inspectAndPlanLink,
  type LinkPlan,
  type LinkTask,
} from '../workloads/volume/secure/change.ts';
import { generateLinkSecret } from '../workloads/common/replication/link-secret.ts';
import { planMissingSettings } from '../workloads/volume/secure/plan.ts';
import { type NodePair, withNodePair, findHostObstacle } from '../change/nodes.ts';
import { selectReplicated, planReplicationMove, updateChange } from './move-replication.ts';
import {
  type ChangeStep,
  type ChangePlan,
  daemonFailure,
  type Planner,
  type Outcome,
  type ChangeFailure,
  asChangeFailure,
  type ChangeContext,
} from '../change/plan.ts';
import { runChange, type ChangeOptions, type Connector } from '../change/run.ts';
import { fetchCib } from '../core/cib/change.ts';
import { crmCommandsStep } from '../workloads/common/resources.ts';

type UpdateInput = ChangeOptions & {
  readonly name?: string | undefined;
  readonly replicationNetwork?: string | undefined;
};

type VolumeUpdate = { readonly task: LinkTask; readonly plan: LinkPlan };

/** A volume that cannot be updated does not hold back the other updates. */
type VolumeUpdates = {
  readonly volumes: readonly VolumeUpdate[];
  readonly errors: readonly string[];
};

type Selection = {
  readonly change: ChangeIdentity;
  readonly services: readonly RecipeUpdate[];
  readonly resources: readonly string[];
};

export function updateSetups(outer: CrmShell, input: UpdateInput): Promise<ShellExitCode> {
  const { name, replicationNetwork: network } = input;
  if (network !== undefined)
    return runChange(outer, input, (context) => planReplicationMove(context, { name, network }));
  const errors: string[] = [];
  const planner: Planner = async ({ shell, nodes }) => {
    const selected = await select(shell, name);
    if (!selected.ok) return selected;
    const updates = await planVolumeUpdates(nodes, selected.value.resources);
    errors.push(...updates.errors);
    return ok(updatePlan(shell, selected.value, updates));
  };
  // The services are updated in the configuration alone, which needs neither root nor a pair.
  const connect: Connector = async (shell, act, actUnrecorded) => {
    const selected = await select(shell, name);
    if (!selected.ok) return actUnrecorded(selected);
    const { resources } = selected.value;
    const obstacle = resources.length === 0 ? '' : findHostObstacle(shell);
    const done = obstacle === undefined ? await withNodePair(shell, act) : fail(obstacle);
    if (!done.ok && resources.length > 0)
      errors.push(`cannot check ${resources.join(', ')}: ${done.fault}`);
    const code = done.ok
      ? done.value
      : await actUnrecorded(ok(updatePlan(shell, selected.value, { volumes: [], errors })));
    for (const error of errors) reportShellError(shell, error);
    return errors.length > 0 ? SHELL_EXIT_FAILED : code;
  };
  return runChange(outer, { ...input, refusalCode: SHELL_EXIT_FAILED }, planner, connect);
}

async function select(shell: CrmShell, name: string | undefined): Promise<Outcome<Selection>> {
  const current = await fetchCib(shell);
  if (!current.ok) return daemonFailure(current.fault);
  const { cib } = current.value;
  const found = readClusterFromXml(cib, shell.io.now());
  const resources = selectVolumes(found, name);
  const isKnown =
    selectReplicated(found, name).length > 0 || found.resources.some(({ xmlId }) => xmlId === name);
  if (name !== undefined && !isKnown)
    return fail(`there is no service or volume named ${name}; crm status lists the groups`);
  const services = recipeUpdates(found).filter(({ service, companion }) =>
    [undefined, service, companion].includes(name),
  );
  return ok({ change: updateChange(cib, name), services, resources });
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
    const secret = generateLinkSecret();
    const task: LinkTask = {
      nodes,
      resource,
      planner: (pair) => planMissingSettings(pair, resource, secret),
    };
    const plan = await inspectAndPlanLink(task);
    if (!plan.ok) errors.push(`cannot update the volume ${resource}: ${plan.fault}`);
    else if (plan.value.changes.length > 0) volumes.push({ task, plan: plan.value });
  }
  return { volumes, errors };
}

export function updatePlan(
  shell: CrmShell,
  { change, services }: Pick<Selection, 'change' | 'services'>,
  { volumes, errors }: VolumeUpdates,
): ChangePlan {
  const failures: ChangeFailure[] = [];
  const volumeSteps = volumes.map((update): ChangeStep => ({
    title: `update the settings of the volume ${update.task.resource} on both nodes`,
    details: describeVolumeUpdate(update),
    run: async () => {
      const done = await carryOutLinkPlan(shell, update.task, update.plan);
      if (!done.ok) failures.push(asChangeFailure(done.fault));
      return ok(undefined);
    },
  }));
  const steps = [
    ...volumeSteps,
    ...services.map(({ text, commands }) => crmCommandsStep(shell, text, commands)),
  ];
  const texts = [...volumes.flatMap(describeVolumeUpdate), ...services.map(({ text }) => text)];
  const idle = errors.length === 0 ? 'Nothing needs to be updated.\n' : '';
  const finish = (): Outcome<string> =>
    failures.length === 0
      ? ok(services.length === 0 ? '' : 'The services have been updated.')
      : fail({
          errors: failures.flatMap((each) => each.errors),
          isSettled: failures.every(({ isSettled }) => isSettled === true),
        });
  return {
    change,
    steps,
    text: steps.length === 0 ? idle : `Plan:\n${texts.map((text) => `  - ${text}\n`).join('')}`,
    summary: ['Plan:', ...texts.map((text) => `- ${text}`)],
    finish: () => Promise.resolve(finish()),
  };
}

function describeVolumeUpdate({ task, plan }: VolumeUpdate): readonly string[] {
  return plan.changes.map(({ node, file, settings, activation }) => {
    const reload = activation === 'none' ? '' : `, and run drbdadm adjust ${task.resource}`;
    return `${node}: add "${settings.map(hideDrbdSecrets).join(' ')}" to ${file.path}${reload}`;
  });
}

/** Plans this release's settings for one setup, as a part of its recipe's `--update`. */
export async function planDefaults(
  { shell, nodes }: ChangeContext,
  found: Cluster,
  change: ChangeIdentity,
): Promise<ChangePlan> {
  const updates = await planVolumeUpdates(nodes, selectVolumes(found, change.subject));
  const services = recipeUpdates(found).filter(({ service }) => service === change.subject);
  return { ...updatePlan(shell, { change, services }, updates), warnings: updates.errors };
}

/** Implements `crm setup update`. */
import { type ChangeIdentity, readClusterFromXml } from '@holdfast/crm-status';
import { type RecipeUpdate, recipeUpdates } from '@holdfast/findings';
import type { Cluster } from '@holdfast/status';
import { fail, ok } from '@holdfast/base';
import {
  type CrmShell,
  type ShellExitCode,
  reportShellError,
  SHELL_EXIT_FAILED,
} from '../core/shell.ts';
import { findHostObstacle, withNodePair } from '../change/nodes.ts';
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
import { STORAGE } from './workloads.ts';
import type { StepPlace } from '../workloads/common/host-steps.ts';
import type { HostUpdate } from '../workloads/common/workload.ts';

type UpdateInput = ChangeOptions & {
  readonly name?: string | undefined;
  readonly replicationNetwork?: string | undefined;
};

/** Data that cannot be updated does not hold back the other updates. */
type HostUpdates = { readonly steps: readonly ChangeStep[]; readonly errors: readonly string[] };

type Selection = {
  readonly change: ChangeIdentity;
  readonly services: readonly RecipeUpdate[];
  readonly hosts: readonly HostUpdate[];
};

export function updateSetups(outer: CrmShell, input: UpdateInput): Promise<ShellExitCode> {
  const { name, replicationNetwork: network } = input;
  if (network !== undefined)
    return runChange(outer, input, (context) => planReplicationMove(context, { name, network }));
  const errors: string[] = [];
  const planner: Planner = async ({ shell, nodes }) => {
    const selected = await select(shell, name);
    if (!selected.ok) return selected;
    const updates = await planHostUpdates({ shell, nodes }, selected.value.hosts);
    errors.push(...updates.errors);
    return ok(updatePlan(shell, selected.value, updates));
  };
  // The services are updated in the configuration alone, which needs neither root nor a pair.
  const connect: Connector = async (shell, act, actUnrecorded) => {
    const selected = await select(shell, name);
    if (!selected.ok) return actUnrecorded(selected);
    const resources = selected.value.hosts.map((each) => each.name);
    const obstacle = resources.length === 0 ? '' : findHostObstacle(shell);
    const done = obstacle === undefined ? await withNodePair(shell, act) : fail(obstacle);
    if (!done.ok && resources.length > 0)
      errors.push(`cannot check ${resources.join(', ')}: ${done.fault}`);
    const code = done.ok
      ? done.value
      : await actUnrecorded(ok(updatePlan(shell, selected.value, { steps: [], errors })));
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
  const isKnown =
    selectReplicated(found, name).length > 0 || found.resources.some(({ xmlId }) => xmlId === name);
  if (name !== undefined && !isKnown)
    return fail(`there is no service or volume named ${name}; crm status lists the groups`);
  const services = recipeUpdates(found).filter(({ service, companion }) =>
    [undefined, service, companion].includes(name),
  );
  return ok({ change: updateChange(cib, name), services, hosts: selectHostUpdates(found, name) });
}

function selectHostUpdates(found: Cluster, name: string | undefined): readonly HostUpdate[] {
  // The files can be changed only in a pair. A user who names a volume is told so.
  if (name === undefined && found.nodes.length !== 2) return [];
  const updates = selectReplicated(found, name).flatMap((resource) =>
    STORAGE.flatMap(({ updateOf }) => updateOf?.(resource) ?? []),
  );
  return [...new Map(updates.map((each) => [each.name, each])).values()];
}

async function planHostUpdates(
  place: StepPlace,
  updates: readonly HostUpdate[],
): Promise<HostUpdates> {
  const steps: ChangeStep[] = [];
  const errors: string[] = [];
  for (const { plan } of updates) {
    const planned = await plan(place);
    if (planned.ok) steps.push(...planned.value);
    else errors.push(planned.fault);
  }
  return { steps, errors };
}

export function updatePlan(
  shell: CrmShell,
  { change, services }: Pick<Selection, 'change' | 'services'>,
  { steps: planned, errors }: HostUpdates,
): ChangePlan {
  const failures: ChangeFailure[] = [];
  const hostSteps = planned.map((step): ChangeStep => ({
    ...step,
    run: async (context) => {
      const done = await step.run(context);
      if (!done.ok) failures.push(asChangeFailure(done.fault));
      return ok(undefined);
    },
  }));
  const steps = [
    ...hostSteps,
    ...services.map(({ text, commands }) => crmCommandsStep(shell, text, commands)),
  ];
  const texts = [...planned.flatMap(({ details }) => details), ...services.map(({ text }) => text)];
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

/** Plans this release's settings for one setup, as a part of its recipe's `--update`. */
export async function planDefaults(
  { shell, nodes }: ChangeContext,
  found: Cluster,
  change: ChangeIdentity,
): Promise<ChangePlan> {
  const updates = await planHostUpdates({ shell, nodes }, selectHostUpdates(found, change.subject));
  const services = recipeUpdates(found).filter(({ service }) => service === change.subject);
  return { ...updatePlan(shell, { change, services }, updates), warnings: updates.errors };
}

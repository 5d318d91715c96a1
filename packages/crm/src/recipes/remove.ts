/**
 * Implements `crm setup remove`. The resources are deleted in one commit, and everything before it can be repeated. The
 * place of the data is printed before the cluster's records of it are deleted.
 */
import { fail, ok, SECRET_IN_FILE } from '@holdfast/base';
import {
  type CrmShell,
  printShellWarning,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../core/shell.ts';
import { deleteSecretFiles, secretPath } from '../host/secret-files.ts';
import { confirmPlan } from '../change/confirm.ts';
import { type NodePair, withRecipeNodes } from '../change/nodes.ts';
import { formatEntries } from '../change/plan-text.ts';
import { stepEntry } from './plan-text.ts';
import { backupStamp, type RecipeStep } from '../workloads/common/plan.ts';
import { removeRecords, runCrmCommands, stopAndWait } from '../workloads/common/resources.ts';
import { reportDryRun, reportObstacles } from '../change/report.ts';
import { runStep } from './steps.ts';
import type { StepResult } from '../workloads/common/host-steps.ts';
import type { RemovalAction } from '../workloads/common/removal.ts';
import { planRemoval, type Removal } from './remove-plan.ts';
import { idOf, resourceIds } from '../workloads/common/setups.ts';

type RemoveInput = {
  readonly name: string;
  readonly yes: boolean;
  readonly dryRun: boolean;
  readonly to?: string | undefined;
};

type Action = RemovalAction & { readonly isCommit?: boolean };

export function removeSetup(
  shell: CrmShell,
  { name, yes, dryRun, to }: RemoveInput,
): Promise<ShellExitCode> {
  return withRecipeNodes(shell, async (nodes) => {
    const request = { name, to, stamp: backupStamp() };
    const planned = await planRemoval(shell, nodes, request);
    if (!planned.ok) return reportObstacles(shell, planned.fault);
    shell.io.out(`Plan:\n${formatEntries(listActions(shell, nodes, planned.value))}\n`);
    for (const warning of planned.value.parts.flatMap(({ warnings = [] }) => warnings))
      printShellWarning(shell, warning);
    if (dryRun) return reportDryRun(shell);
    const confirmed = await confirmPlan(shell, [], { yes, overwrite: [] });
    if (!confirmed.ok) return reportObstacles(shell, confirmed.fault, SHELL_EXIT_UNSAFE);
    // The cluster may have changed while the user read the plan.
    const current = yes ? planned : await planRemoval(shell, nodes, request);
    if (!current.ok) return reportObstacles(shell, current.fault);
    if (resourceIds(current.value).join() !== resourceIds(planned.value).join())
      return reportObstacles(shell, [
        `${name} has changed since the plan was made; run the command again`,
      ]);
    return applyRemoval(shell, nodes, current.value);
  });
}

async function applyRemoval(
  shell: CrmShell,
  nodes: NodePair,
  removal: Removal,
): Promise<ShellExitCode> {
  const actions = listActions(shell, nodes, removal);
  for (const [index, { title, run }] of actions.entries()) {
    shell.io.out(`[${index + 1}/${actions.length}] ${title}\n`);
    const done = await run();
    if (done.ok) continue;
    const advice = actions.slice(0, index).some(({ isCommit }) => isCommit === true)
      ? `the resources are deleted; complete these steps by hand:\n${formatEntries(actions, index)}`
      : `the removal is incomplete; correct the problem and run crm setup remove ${removal.name} again`;
    return reportObstacles(shell, [done.fault, advice]);
  }
  const summary = removal.parts.flatMap((part) => part.summary ?? []);
  shell.io.out(
    `\n${[`${removal.name} was removed from the cluster. Its data was kept in place.`, ...summary].join('\n')}\n`,
  );
  return SHELL_EXIT_OK;
}

function listActions(shell: CrmShell, nodes: NodePair, removal: Removal): readonly Action[] {
  const { resources, primitives, parts } = removal;
  const onHost = (step: RecipeStep): Action => ({
    ...stepEntry(step),
    run: () => runStep({ shell, nodes, password: undefined }, step),
  });
  // A group or clone is deleted along with its last member.
  const deletion = ['configure', 'delete', ...primitives.map(({ id }) => id)];
  return [
    {
      title: `stop ${resources.map(idOf).join(', ')}`,
      details: [],
      run: () => stopAndLocate(shell, removal),
    },
    ...parts.flatMap(({ steps = [], actions = [] }) => [...steps.map(onHost), ...actions]),
    {
      title: 'delete the resources and their constraints from the cluster configuration',
      details: resourceIds(removal),
      run: () => runCrmCommands(shell, [deletion]),
      isCommit: true,
    },
    ...recordActions(shell, removal),
    ...secretActions(shell, removal),
    ...parts.flatMap(({ lastSteps = [] }) => lastSteps.map(onHost)),
  ];
}

async function stopAndLocate(shell: CrmShell, removal: Removal): Promise<StepResult> {
  const top = removal.resources.map(idOf);
  const ids = resourceIds(removal);
  const stopped = await stopAndWait(shell, top, ids);
  if (!stopped.ok) return stopped;
  for (const { locateData } of removal.parts)
    if (locateData !== undefined)
      shell.io.out(`\n${(await locateData(stopped.value)).join('\n')}\n\n`);
  // A later setup of the same name would inherit the failures. The cleanup causes probes, which must finish.
  const cleaned = await runCrmCommands(
    shell,
    top.map((id) => ['resource', 'cleanup', id]),
  );
  return cleaned.ok ? stopAndWait(shell, [], ids) : cleaned;
}

function recordActions(shell: CrmShell, removal: Removal): readonly Action[] {
  if (removal.parts.every(({ locateData }) => locateData === undefined)) return [];
  const title = "delete the cluster's records of which copy is up to date";
  return [{ title, details: [], run: () => removeRecords(shell, resourceIds(removal)) }];
}

function secretActions(shell: CrmShell, { primitives }: Removal): readonly Action[] {
  const secrets = primitives.flatMap(({ id: resource, parameters }) =>
    Object.entries(parameters).flatMap(([parameter, value]) =>
      value === SECRET_IN_FILE ? [{ resource, parameter }] : [],
    ),
  );
  return secrets.map((secret) => ({
    title: `delete the stored ${secret.parameter} of ${secret.resource} on both nodes`,
    details: [secretPath(shell, secret)],
    run: async () => {
      const errors = await deleteSecretFiles(shell, secret);
      return errors.length === 0 ? ok(undefined) : fail(errors.join('; '));
    },
  }));
}

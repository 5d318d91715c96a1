/**
 * Plans `crm setup remove`. The resources are deleted in one commit, and everything before it can be planned again. The
 * steps after it are stored in the record. The place of the data is printed before the cluster's records of it are
 * deleted.
 */
import { isDeepStrictEqual } from 'node:util';
import { fail, ok, SECRET_IN_FILE, shellLine } from '@holdfast/base';
import { findCrmObject } from '@holdfast/crm-language';
import {
  type ChangeContext,
  type ChangePlan,
  type ChangeStep,
  daemonFailure,
  optionWords,
  type PlanOutcome,
  unfinishedRecord,
} from '../change/plan.ts';
import { fetchCib } from '../core/cib/change.ts';
import type { CrmShell } from '../core/shell.ts';
import { deleteSecretFiles, secretPath } from '../host/secret-files.ts';
import { hostStep, type StepPlace, type StepResult } from '../workloads/common/host-steps.ts';
import { backupStamp, type CommandsStep } from '../workloads/common/plan.ts';
import { removeRecords, runCrmCommands, stopAndWait } from '../workloads/common/resources.ts';
import { planRemoval, type Removal } from './remove-plan.ts';
import { changeStep } from './steps.ts';

type RemoveInput = {
  readonly name: string;
  readonly yes: boolean;
  readonly to?: string | undefined;
};

/** The work that follows the commit, which can no longer be derived from the configuration. */
type Remainder = {
  readonly ids: readonly string[];
  readonly hasData: boolean;
  readonly secrets: readonly { readonly resource: string; readonly parameter: string }[];
  readonly lastSteps: readonly CommandsStep[];
  readonly summary: readonly string[];
  /** The index of the step with which it continues. */
  readonly from: number;
};

export async function planSetupRemoval(
  context: ChangeContext,
  { name, yes, to }: RemoveInput,
): Promise<PlanOutcome> {
  const { shell, nodes } = context;
  const command = shellLine('crm', 'setup', 'remove', name, ...optionWords({ '--to': to }));
  const change = {
    kind: 'setup remove',
    subject: name,
    command,
    consequence: `${name} stays stopped`,
  };
  const planOf = ({ summary }: Remainder, steps: readonly ChangeStep[]): ChangePlan => ({
    change,
    steps,
    finish: () =>
      Promise.resolve(
        ok(
          [
            '',
            `${name} was removed from the cluster. Its data was kept in place.`,
            ...summary,
          ].join('\n'),
        ),
      ),
    advice: `the removal is incomplete; correct the problem and run ${command} again`,
  });
  const stored = unfinishedRecord(context, change)?.data as Remainder | undefined;
  if (stored !== undefined) {
    const current = await fetchCib(shell);
    if (!current.ok) return daemonFailure(current.fault);
    if (stored.ids.every((id) => findCrmObject(current.value.cib, id) === undefined))
      return ok({ ...planOf(stored, remainingSteps(context, stored)), from: stored.from });
  }
  const request = { name, to, stamp: backupStamp() };
  const planned = await planRemoval(shell, nodes, request);
  if (!planned.ok) return planned;
  let steps = listSteps(context, planned.value);
  // The cluster may have changed while the user read the plan.
  const recheck = async (): Promise<string | undefined> => {
    const current = yes ? planned : await planRemoval(shell, nodes, request);
    if (!current.ok) return current.fault.join('; ');
    const confirmed = steps;
    steps = listSteps(context, current.value);
    return isDeepStrictEqual(steps.map(textOf), confirmed.map(textOf))
      ? undefined
      : `${name} has changed since the plan was made; run the command again`;
  };
  const latest = steps.map((step, index): ChangeStep => ({
    ...step,
    run: (each) => (steps[index] ?? step).run(each),
  }));
  const warnings = planned.value.parts.flatMap((part) => part.warnings ?? []);
  return ok({ ...planOf(remainderOf(planned.value), latest), warnings, recheck });
}

function textOf({ title, details }: ChangeStep): readonly string[] {
  return [title, ...details];
}

function remainderOf({ ids, primitives, parts }: Removal): Remainder {
  return {
    ids,
    hasData: parts.some(({ locateData }) => locateData !== undefined),
    secrets: primitives.flatMap(({ id: resource, parameters }) =>
      Object.entries(parameters).flatMap(([parameter, value]) =>
        value === SECRET_IN_FILE ? [{ resource, parameter }] : [],
      ),
    ),
    lastSteps: parts.flatMap(({ lastSteps = [] }) => lastSteps),
    summary: parts.flatMap(({ summary = [] }) => summary),
    from: 0,
  };
}

function listSteps(place: StepPlace, removal: Removal): readonly ChangeStep[] {
  const { shell } = place;
  const { name, resources, primitives, parts } = removal;
  const remainder = remainderOf(removal);
  // A group or clone is deleted along with its last member.
  const deletion = ['configure', 'delete', ...primitives.map(({ id }) => id)];
  return [
    {
      title: `stop ${resources.map(({ id }) => id).join(', ')}`,
      details: [],
      impact: `STOP ${name} and delete its resources; its data is kept.`,
      run: () => stopAndLocate(shell, removal),
    },
    ...parts.flatMap(({ steps = [], actions = [] }) => [
      ...steps.map((step) => changeStep(place, step)),
      ...actions,
    ]),
    {
      title: 'delete the resources and their constraints from the cluster configuration',
      details: remainder.ids,
      data: remainder,
      run: () => runCrmCommands(shell, [deletion]),
    },
    ...remainingSteps(place, remainder),
  ];
}

function remainingSteps(place: StepPlace, remainder: Remainder): readonly ChangeStep[] {
  const { shell } = place;
  const { ids, hasData, secrets, lastSteps } = remainder;
  const records = {
    title: "delete the cluster's records of which copy is up to date",
    details: [],
    run: () => removeRecords(shell, ids),
  };
  return [
    ...(hasData ? [records] : []),
    ...secrets.map((secret) => secretStep(shell, secret)),
    ...lastSteps.map((step) => hostStep(place, step)),
  ].map((step, from) => ({ ...step, data: { ...remainder, from } }));
}

function secretStep(shell: CrmShell, secret: Remainder['secrets'][number]): ChangeStep {
  return {
    title: `delete the stored ${secret.parameter} of ${secret.resource} on both nodes`,
    details: [secretPath(shell, secret)],
    run: async () => {
      const errors = await deleteSecretFiles(shell, secret);
      return errors.length === 0 ? ok(undefined) : fail(errors.join('; '));
    },
  };
}

async function stopAndLocate(shell: CrmShell, removal: Removal): Promise<StepResult> {
  const top = removal.resources.map(({ id }) => id);
  const { ids } = removal;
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

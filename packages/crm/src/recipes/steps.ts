/** Describes, runs and rolls back the steps of a plan: the common ones, and those that the workloads register. */
import { assert, fail, ok } from '@holdfast/base';
import { deleteSecretFiles, writeSecretFiles } from '../host/secret-files.ts';
import { startingWith } from '../change/nodes.ts';
import type { HostStep, RecipeStep } from '../workloads/common/plan.ts';
import { addResources, removeResources } from '../workloads/common/resources.ts';
import { waitUntilStarted } from '../workloads/common/readiness.ts';
import {
  hostStep,
  hostStepEntry,
  printWarnings,
  removeFile,
  runCommands,
  type StepEntry,
  type StepPlace,
  type StepResult,
} from '../workloads/common/host-steps.ts';
import type { ChangeStep } from '../change/plan.ts';
import type { RunContext, StepKind, StepKinds, UndoContext } from '../workloads/common/workload.ts';
import { STORAGE, WORKLOADS } from './workloads.ts';
import { formatObject } from '../workloads/common/objects.ts';

const ON_HOST: StepKind<HostStep> = {
  text: hostStepEntry,
  run: (context, step) => hostStep(context, step).run(),
};

const COMMON_STEPS: StepKinds = {
  commands: {
    ...ON_HOST,
    undo: async ({ shell, nodes: [node] }, { undo }) =>
      printWarnings(shell, node, await runCommands(node, undo)),
  },
  file: { ...ON_HOST, undo: ({ shell, nodes: [node] }, step) => removeFile(shell, node, step) },
  // The step that saves the destination of a copy also restores it.
  copy: ON_HOST,
  secret: {
    text: ({ resource }) => ({
      title: `store the password of ${resource} on both nodes, outside the cluster configuration`,
      details: [],
    }),
    run: ({ shell, password = '' }, { resource }) =>
      writeSecretFiles(shell, passwordSecret(resource), password, false),
    undo: async ({ shell }, { resource }) => {
      const errors = await deleteSecretFiles(shell, passwordSecret(resource));
      return errors.length === 0 ? ok(undefined) : fail(errors.join('; '));
    },
  },
  configure: {
    text: ({ objects }) => ({
      title: 'add the resources to the cluster configuration',
      details: objects.flatMap((object) => formatObject(object).split('\n')),
    }),
    run: async ({ shell }, { objects, waits, trialGroup }) => {
      const added = await addResources(shell, objects, trialGroup);
      return added.ok && waits === true ? waitUntilStarted(shell, objects) : added;
    },
    undo: ({ shell, plan }, { objects }) =>
      removeResources(
        shell,
        plan,
        objects,
        (cluster) => STORAGE.flatMap((each) => each.findRollbackObstacle?.(cluster, plan) ?? [])[0],
      ),
    isResumable: () => true,
  },
};

const STEP_KINDS = WORKLOADS.reduce((all, { steps }) => ({ ...all, ...steps }), COMMON_STEPS);

function kindOf({ kind }: RecipeStep): StepKind<RecipeStep> {
  // The key guarantees that the functions accept this step.
  const found = STEP_KINDS[kind] as StepKind<RecipeStep> | undefined;
  assert(found !== undefined, `a workload registers the step ${kind}`);
  return found;
}

export function stepEntry(step: RecipeStep): StepEntry {
  return kindOf(step).text(step);
}

export function runStep(context: RunContext, step: RecipeStep): Promise<StepResult> {
  return kindOf(step).run(placed(context, step), step);
}

/** Returns a step of a change that needs neither a password nor a rollback. */
export function changeStep(place: StepPlace, step: RecipeStep): ChangeStep {
  return { ...stepEntry(step), run: () => runStep(place, step) };
}

export function isResumable(step: RecipeStep): boolean {
  return kindOf(step).isResumable?.(step) === true;
}

/** Returns the index of the step with which a setup continues after it has started this number of steps. */
export function resumptionIndex(steps: readonly RecipeStep[], started: number): number {
  return Math.max(
    0,
    steps.slice(0, started).findLastIndex((step) => kindOf(step).isTest !== true),
  );
}

export function hasEffectToUndo(step: RecipeStep): boolean {
  return step.kind === 'commands' ? step.undo.length > 0 : kindOf(step).undo !== undefined;
}

export async function undoStep(context: UndoContext, step: RecipeStep): Promise<StepResult> {
  return (await kindOf(step).undo?.(placed(context, step), step)) ?? ok(undefined);
}

function placed<Context extends StepPlace>(context: Context, step: RecipeStep): Context {
  return 'node' in step ? { ...context, nodes: startingWith(context.nodes, step.node) } : context;
}

function passwordSecret(resource: string): { resource: string; parameter: string } {
  return { resource, parameter: 'password' };
}

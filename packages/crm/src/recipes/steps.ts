/** Runs and rolls back the individual steps of a plan. */
import { assertNever, fail, ok } from '@holdfast/base';
import { isUnverifiedWipe } from '@holdfast/drbd';
import { type CrmShell, printShellWarning } from '../core/shell.ts';
import { deleteSecretFiles, writeSecretFiles } from '../host/secret-files.ts';
import {
  type NodePair,
  onBothNodes,
  type RecipeNode,
  runScript,
  startingWith,
} from '../change/nodes.ts';
import type { CommandsStep, RecipePlan, RecipeStep } from '../workloads/common/plan.ts';
import { scramVerifier } from '../workloads/postgres/password.ts';
import { addResources, removeResources } from '../workloads/common/resources.ts';
import { copyImages } from '../workloads/compose/images.ts';
import { verifyDiskUnchanged } from '../workloads/volume/disk.ts';
import { synchronizeDisks } from '../workloads/volume/synchronize.ts';
import { stepEntry } from './plan-text.ts';
import { waitUntilStarted } from '../workloads/common/readiness.ts';
import { importGuest } from '../workloads/guest/import.ts';
import { type GuestRollback, undoImport } from '../workloads/guest/undo.ts';
import {
  type StepResult,
  removeFile,
  printWarnings,
  runCommands,
  hostStep,
  type StepPlace,
} from '../workloads/common/host-steps.ts';
import type { ChangeStep } from '../change/plan.ts';

export type StepContext = {
  readonly shell: CrmShell;
  readonly nodes: NodePair;
  readonly plan: RecipePlan;
  readonly password: string | undefined;
};

export async function runStep(
  context: Omit<StepContext, 'plan'>,
  step: RecipeStep,
): Promise<StepResult> {
  const { shell, password = '' } = context;
  const [node, peer] = nodesOfStep(context, step);
  switch (step.kind) {
    case 'commands':
    case 'file':
    case 'copy':
      return hostStep(context, step).run();
    case 'verify-disk':
      return verifyDiskUnchanged(node, step);
    case 'synchronize':
      return synchronizeDisks(shell, [node, peer], step);
    case 'guest':
      return importGuest(shell, [node, peer], step);
    case 'images':
      return copyImages([node, peer], step);
    case 'password':
      return setRolePassword(node, step.psql, `'${scramVerifier(password)}'`);
    case 'secret':
      return writeSecretFiles(shell, passwordSecret(step.resource), password, false);
    case 'configure':
      return configure(shell, step);
    default:
      return assertNever(step);
  }
}

/** Returns a step of a change that needs neither a password nor a rollback. */
export function changeStep({ shell, nodes }: StepPlace, step: RecipeStep): ChangeStep {
  return { ...stepEntry(step), run: () => runStep({ shell, nodes, password: undefined }, step) };
}

export async function undoStep(
  context: StepContext & GuestRollback,
  step: RecipeStep,
): Promise<StepResult> {
  const { shell, nodes, plan } = context;
  const [node] = nodesOfStep(context, step);
  switch (step.kind) {
    case 'commands':
      return undoCommands(shell, node, step);
    case 'file':
      return removeFile(shell, node, step);
    case 'synchronize':
      return onBothNodes(nodes, (each) =>
        runScript(each, '[ ! -e /proc/drbd ] || drbdadm down "$1"', { args: [step.resource] }),
      );
    case 'guest':
      return undoImport({ ...context, nodes: nodesOfStep(context, step) }, step);
    case 'password':
      return setRolePassword(node, step.psql, 'NULL');
    case 'secret': {
      const errors = await deleteSecretFiles(shell, passwordSecret(step.resource));
      return errors.length === 0 ? ok(undefined) : fail(errors.join('; '));
    }
    case 'configure':
      return removeResources(shell, plan, step.objects);
    // The step that saves the destination of a copy also restores it.
    case 'copy':
    case 'images':
    case 'verify-disk':
      return ok(undefined);
    default:
      return assertNever(step);
  }
}

async function configure(
  shell: CrmShell,
  { objects, waits, trialGroup }: Extract<RecipeStep, { kind: 'configure' }>,
): Promise<StepResult> {
  const added = await addResources(shell, objects, trialGroup);
  return added.ok && waits === true ? waitUntilStarted(shell, objects) : added;
}

function nodesOfStep({ nodes }: Pick<StepContext, 'nodes'>, step: RecipeStep): NodePair {
  return 'node' in step ? startingWith(nodes, step.node) : nodes;
}

async function undoCommands(
  shell: CrmShell,
  node: RecipeNode,
  { undo, keptNote = '' }: CommandsStep,
): Promise<StepResult> {
  if (!isUnverifiedWipe(undo)) return printWarnings(shell, node, await runCommands(node, undo));
  printShellWarning(shell, keptNote);
  return ok(undefined);
}

/** The session disables statement logging, so that not even the hash of the password reaches the server's log. */
function setRolePassword(node: RecipeNode, psql: string, value: string): Promise<StepResult> {
  const input = `SET log_statement = none; SET log_min_duration_statement = -1; SET log_min_error_statement = panic;
ALTER ROLE postgres PASSWORD ${value};\n`;
  return runScript(node, psql, { input });
}

function passwordSecret(resource: string): { resource: string; parameter: string } {
  return { resource, parameter: 'password' };
}

/** Runs and rolls back the individual steps of a plan. */
import { assertNever, fail, ok, type Result } from '@holdfast/base';
import type { CrmShell } from '../../core/shell.ts';
import { deleteSecretFiles, writeSecretFiles } from '../../host/secret-files.ts';
import { type NodePair, onBothNodes, type RecipeNode, runScript, startingWith } from './nodes.ts';
import type { RecipePlan, RecipeStep } from './plan.ts';
import { scramVerifier } from './postgres/password.ts';
import { addResources, removeResources } from './resources.ts';
import { verifyDiskUnchanged } from './service/disk.ts';
import { synchronizeDisks } from './service/synchronize.ts';
import { stepTitle } from './plan-text.ts';

export type StepContext = {
  readonly shell: CrmShell;
  readonly nodes: NodePair;
  readonly plan: RecipePlan;
  readonly password: string | undefined;
};

export type StepResult = Result<unknown, string>;

/** Checking and shrinking a large filesystem can take hours. */
const COMMANDS_TIMEOUT_MS = 24 * 60 * 60_000;
/** A command that has started must finish even if the user interrupts crm, because resize2fs would leave damage. */
const UNINTERRUPTIBLE = "trap '' INT HUP PIPE; set -e";

export async function runStep(
  context: Omit<StepContext, 'plan'>,
  step: RecipeStep,
): Promise<StepResult> {
  const { shell, password = '' } = context;
  const [node, peer] = nodesOfStep(context, step);
  switch (step.kind) {
    case 'commands':
      return runCommands(node, step.commands);
    case 'file': {
      const written = await node.access.writeFile(step.path, step.content, 0o644);
      return written.ok ? written : fail(`${node.name}: ${written.fault}`);
    }
    case 'verify-disk':
      return verifyDiskUnchanged(node, step);
    case 'synchronize':
      return synchronizeDisks(shell, [node, peer], step);
    case 'copy':
      return copyDirectory(node, peer, step.path);
    case 'password':
      return setRolePassword(node, step.psql, `'${scramVerifier(password)}'`);
    case 'secret':
      return writeSecretFiles(shell, passwordSecret(step.resource), password, false);
    case 'configure':
      return addResources(shell, step.objects);
    default:
      return assertNever(step);
  }
}

/** Runs steps that need neither a password nor a record of their progress. */
export async function runSteps(
  shell: CrmShell,
  nodes: NodePair,
  steps: readonly RecipeStep[],
): Promise<StepResult> {
  for (const [index, step] of steps.entries()) {
    shell.io.out(`[${index + 1}/${steps.length}] ${stepTitle(step)}\n`);
    const done = await runStep({ shell, nodes, password: undefined }, step);
    if (!done.ok) return done;
  }
  return ok(undefined);
}

export async function undoStep(context: StepContext, step: RecipeStep): Promise<StepResult> {
  const { shell, nodes, plan } = context;
  const [node] = nodesOfStep(context, step);
  switch (step.kind) {
    case 'commands':
      return runCommands(node, step.undo);
    case 'file':
      return runScript(node, 'rm -f -- "$1"', { args: [step.path] });
    case 'synchronize':
      return onBothNodes(nodes, (each) =>
        runScript(each, '[ ! -e /proc/drbd ] || drbdadm down "$1"', { args: [step.resource] }),
      );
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
    case 'verify-disk':
      return ok(undefined);
    default:
      return assertNever(step);
  }
}

function nodesOfStep({ nodes }: Pick<StepContext, 'nodes'>, step: RecipeStep): NodePair {
  return 'node' in step ? startingWith(nodes, step.node) : nodes;
}

async function runCommands(node: RecipeNode, commands: readonly string[]): Promise<StepResult> {
  if (commands.length === 0) return ok(undefined);
  const script = [UNINTERRUPTIBLE, ...commands].join('\n');
  return runScript(node, script, { timeoutMs: COMMANDS_TIMEOUT_MS });
}

/** tar restores owners by name, so the files are readable even if postgres has different IDs on the two nodes. */
async function copyDirectory(from: RecipeNode, to: RecipeNode, path: string): Promise<StepResult> {
  const args = [path];
  const pack =
    'set -e; archive=$(mktemp); trap \'rm -f "$archive"\' EXIT; tar -C "$1" -cf "$archive" .; base64 "$archive"';
  const archive = await runScript(from, pack, { args });
  if (!archive.ok) return archive;
  const input = Buffer.from(archive.value, 'base64');
  return runScript(to, 'mkdir -p -- "$1" && tar -C "$1" -xpf -', { args, input });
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

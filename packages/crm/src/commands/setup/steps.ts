/** Runs and rolls back the individual steps of a plan. */
import { assertNever, fail, ok, type Result } from '@holdfast/base';
import { hasDrbdSecret } from '@holdfast/drbd';
import { type CrmShell, printShellWarning } from '../../core/shell.ts';
import { deleteSecretFiles, writeSecretFiles } from '../../host/secret-files.ts';
import {
  type NodePair,
  onBothNodes,
  parseProbeOutput,
  type RecipeNode,
  runScript,
  startingWith,
} from './nodes.ts';
import { backupStamp, type CommandsStep, type RecipePlan, type RecipeStep } from './plan.ts';
import { scramVerifier } from './postgres/password.ts';
import { addResources, removeResources } from './resources.ts';
import { copyImages } from './service/compose/images.ts';
import { isUnverifiedWipe } from './service/disk-metadata.ts';
import { verifyDiskUnchanged } from './service/disk.ts';
import { fillLinkSecret } from './service/link-secret.ts';
import { synchronizeDisks } from './service/synchronize.ts';
import { stepTitle } from './plan-text.ts';
import { waitUntilStarted } from './readiness.ts';
import { importGuest } from './vm/import.ts';
import { type GuestRollback, undoImport } from './vm/undo.ts';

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

/** Copies the file `$1` to `$2`, unless its content equals the input. */
const SAVE_OTHER_CONTENT = `if [ -e "$1" ] && ! cmp -s - "$1"; then
  cp -p --backup=numbered -- "$1" "$2" || exit
  echo "warning=the previous content of $1 was saved as $2"
fi`;

type FileStep = Extract<RecipeStep, { kind: 'file' }>;

export async function runStep(
  context: Omit<StepContext, 'plan'>,
  step: RecipeStep,
): Promise<StepResult> {
  const { shell, password = '' } = context;
  const [node, peer] = nodesOfStep(context, step);
  switch (step.kind) {
    case 'commands':
      return printWarnings(shell, node, await runCommands(node, step.commands));
    case 'file':
      return writeFile(shell, [node, peer], step);
    case 'verify-disk':
      return verifyDiskUnchanged(node, step);
    case 'synchronize':
      return synchronizeDisks(shell, [node, peer], step);
    case 'guest':
      return importGuest(shell, [node, peer], step);
    case 'copy':
      return copyDirectory(node, peer, step);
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
  { objects, waits }: Extract<RecipeStep, { kind: 'configure' }>,
): Promise<StepResult> {
  const added = await addResources(shell, objects);
  return added.ok && waits === true ? waitUntilStarted(shell, objects) : added;
}

function nodesOfStep({ nodes }: Pick<StepContext, 'nodes'>, step: RecipeStep): NodePair {
  return 'node' in step ? startingWith(nodes, step.node) : nodes;
}

async function writeFile(
  shell: CrmShell,
  [node, peer]: NodePair,
  step: FileStep,
): Promise<StepResult> {
  const filled = await fillLinkSecret([peer, node], step);
  if (!filled.ok) return filled;
  const { path } = step;
  const content = filled.value;
  const args = [path, `${path}.before-${backupStamp()}`];
  const saved = printWarnings(
    shell,
    node,
    await runScript(node, SAVE_OTHER_CONTENT, { args, input: content }),
  );
  if (!saved.ok) return saved;
  const written = await node.access.writeFile(
    path,
    content,
    hasDrbdSecret(content) ? 0o600 : 0o644,
  );
  return written.ok ? written : fail(`${node.name}: ${written.fault}`);
}

async function removeFile(shell: CrmShell, node: RecipeNode, step: FileStep): Promise<StepResult> {
  const filled = await fillLinkSecret([node], step);
  if (!filled.ok) return filled;
  const { path } = step;
  const args = [path, `${path}.undone-${backupStamp()}`];
  const script = `${SAVE_OTHER_CONTENT}\nrm -f -- "$1"`;
  return printWarnings(shell, node, await runScript(node, script, { args, input: filled.value }));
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

function printWarnings(
  shell: CrmShell,
  { name }: RecipeNode,
  output: Result<string, string>,
): StepResult {
  if (output.ok)
    for (const text of parseProbeOutput(output.value).all('warning'))
      printShellWarning(shell, `${name}: ${text}`);
  return output;
}

async function runCommands(
  node: RecipeNode,
  commands: readonly string[],
): Promise<Result<string, string>> {
  if (commands.length === 0) return ok('');
  const script = [UNINTERRUPTIBLE, ...commands].join('\n');
  return runScript(node, script, { timeoutMs: COMMANDS_TIMEOUT_MS });
}

/** tar restores owners by name, so the files are readable even if postgres has different IDs on the two nodes. */
async function copyDirectory(
  from: RecipeNode,
  to: RecipeNode,
  { path, files, isPartial }: Extract<RecipeStep, { kind: 'copy' }>,
): Promise<StepResult> {
  const members =
    isPartial === true
      ? ['--dereference', ...files.map((file) => `.${file.slice(path.length)}`)]
      : ['.'];
  const args = [path, ...members];
  const pack =
    'set -e; archive=$(mktemp); trap \'rm -f "$archive"\' EXIT; tar -cf "$archive" -C "$@"; sync -f -- "$1"; base64 "$archive"';
  const archive = await runScript(from, pack, { args });
  if (!archive.ok) return archive;
  const input = Buffer.from(archive.value, 'base64');
  return runScript(to, 'mkdir -p -- "$1" && tar -C "$1" -xpf - && sync -f -- "$1"', {
    args,
    input,
  });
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

/** Runs and rolls back the steps that every workload uses: shell commands, files and copies. */
import { fail, ok, type Result } from '@holdfast/base';
import { hasDrbdSecret, hideDrbdSecrets } from '@holdfast/drbd';
import { type CrmShell, printShellWarning } from '../../core/shell.ts';
import {
  type NodePair,
  parseProbeOutput,
  type RecipeNode,
  runScript,
  startingWith,
} from '../../change/nodes.ts';
import { HOLD_LOCK } from '../../change/lock.ts';
import { backupStamp, type HostStep, type FileStep, type CopyStep } from './plan.ts';
import { fillLinkSecret } from './replication/link-secret.ts';
import type { ChangeContext, ChangeStep } from '../../change/plan.ts';

export type StepPlace = Pick<ChangeContext, 'shell' | 'nodes'>;

export type StepEntry = Pick<ChangeStep, 'title' | 'details' | 'impact'>;

export type StepResult = Result<unknown, string>;

/** Checking and shrinking a large filesystem can take hours. */
const COMMANDS_TIMEOUT_MS = 24 * 60 * 60_000;

/** A command that has started must finish even if the user interrupts crm, because resize2fs would leave damage. */
const UNINTERRUPTIBLE = "trap '' INT HUP PIPE; set -e";

/** Begins a command that only defines shell functions. A printed plan shows their calls instead. */
export const FUNCTION_LIBRARY_START = String.raw`die() { printf '%s\n' "$1" >&2; exit 1; }`;

/** Copies the file `$1` to `$2`, unless its content equals the input. */
const SAVE_OTHER_CONTENT = `if [ -e "$1" ] && ! cmp -s - "$1"; then
  cp -p --backup=numbered -- "$1" "$2" && cmp -- "$1" "$2" >&2 || exit
  echo "warning=the previous content of $1 was saved as $2"
fi`;

export function hostStep(
  { shell, nodes }: StepPlace,
  step: HostStep,
): StepEntry & { readonly run: () => Promise<StepResult> } {
  const pair = startingWith(nodes, step.node);
  const [node, peer] = pair;
  const run = async (): Promise<StepResult> => {
    if (step.kind === 'file') return writeFile(shell, pair, step);
    return step.kind === 'copy'
      ? copyDirectory(node, peer, step)
      : printWarnings(shell, node, await runCommands(node, step.commands));
  };
  return { ...hostStepEntry(step), run };
}

export function hostStepEntry(step: HostStep): StepEntry {
  if (step.kind === 'commands') {
    const details = step.commands.filter((command) => !command.startsWith(FUNCTION_LIBRARY_START));
    return { title: `${step.node}: ${step.title}`, details, impact: step.impact };
  }
  if (step.kind === 'file') {
    const details = hideDrbdSecrets(step.content).trimEnd().split('\n');
    return { title: `${step.node}: create ${step.path}`, details };
  }
  const what = `${step.isPartial === true || step.keepsExisting === true ? 'files in ' : ''}${step.path}`;
  return { title: `copy ${what} from ${step.node} to the other node`, details: step.files };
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

export async function removeFile(
  shell: CrmShell,
  node: RecipeNode,
  step: FileStep,
): Promise<StepResult> {
  const filled = await fillLinkSecret([node], step);
  if (!filled.ok) return filled;
  const { path } = step;
  const args = [path, `${path}.undone-${backupStamp()}`];
  const script = `${SAVE_OTHER_CONTENT}\nrm -f -- "$1"`;
  return printWarnings(shell, node, await runScript(node, script, { args, input: filled.value }));
}

export function printWarnings(
  shell: CrmShell,
  { name }: RecipeNode,
  output: Result<string, string>,
): StepResult {
  if (output.ok)
    for (const text of parseProbeOutput(output.value).all('warning'))
      printShellWarning(shell, `${name}: ${text}`);
  return output;
}

export async function runCommands(
  node: RecipeNode,
  commands: readonly string[],
): Promise<Result<string, string>> {
  if (commands.length === 0) return ok('');
  const script = [`${UNINTERRUPTIBLE}; ${HOLD_LOCK}`, ...commands].join('\n');
  return runScript(node, script, { timeoutMs: COMMANDS_TIMEOUT_MS });
}

/** tar restores owners by name, so the files are readable even if postgres has different IDs on the two nodes. */
async function copyDirectory(
  from: RecipeNode,
  to: RecipeNode,
  { path, files, isPartial, keepsExisting }: CopyStep,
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
  // A directory that is new gets the original's mode, which --skip-old-files would prevent.
  const keep = keepsExisting === true ? '[ ! -d "$1" ] || option=--skip-old-files' : '';
  const unpack = `option=; ${keep}
mkdir -p -- "$1" && tar -C "$1" $option -xpf - && sync -f -- "$1"`;
  return runScript(to, unpack, { args, input });
}

/** `crm resource secret`: stores a parameter value in files on the nodes instead of in the configuration. */
import { SECRET_IN_FILE, isSecretFileName, shellLine } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { nvpairValue } from '@holdfast/crm-language';
import {
  deleteSecretFiles,
  readSecretFiles,
  type SecretPlace,
  secretPath,
  writeSecretFiles,
  readLocalSecret,
} from '../../host/secret-files.ts';
import { changeCib, fetchCib } from '../../core/cib/change.ts';
import {
  type CrmShell,
  printShellInfo,
  printShellWarning,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { confirmImmediateEffects } from '../../core/draft/simulate.ts';
import {
  requireResource,
  setResourcePair,
  type ShellCibEdit,
} from '../../core/cib/resource-edits.ts';

type SecretInput = SecretPlace & {
  readonly action: 'set' | 'stash' | 'unstash' | 'delete' | 'show' | 'check' | 'sync';
  readonly value: string | undefined;
  /** Skips unreachable nodes even without `--force`. */
  readonly skipsAbsent?: boolean;
};

export async function runSecretCommand(
  shell: CrmShell,
  input: SecretInput,
): Promise<ShellExitCode> {
  const { action, resource, parameter } = input;
  if (!isSecretFileName(parameter))
    return reportShellError(shell, `"${parameter}" is not a valid parameter name`);
  if (shell.cibFile !== undefined && !/^(show|check)$/.test(action))
    return reportShellError(
      shell,
      'a copy of the configuration is in use, but secret files belong to the live cluster; switch to the live cluster with "cib use live"',
      SHELL_EXIT_UNSAFE,
    );
  const now = await readSecretParameter(shell, input);
  if (typeof now === 'number') return now;
  switch (action) {
    case 'set':
      return setSecret(shell, input);
    case 'stash':
      return stashSecret(shell, input, now);
    case 'unstash':
    case 'sync':
    case 'show':
    case 'check':
      if (now !== SECRET_IN_FILE)
        return reportShellError(
          shell,
          `parameter ${parameter} of ${resource} is not stored in a file`,
          105,
        );
      return useSecret(shell, input);
    case 'delete':
      return forgetSecret(shell, input, null);
  }
}

/** Returns the parameter's value in the configuration, or the exit code after reporting an error. */
export async function readSecretParameter(
  shell: CrmShell,
  { resource, parameter }: SecretPlace,
): Promise<string | undefined | ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const found = requireResource(read.value.cib, resource);
  if (!found.ok) return reportShellError(shell, found.fault, 105);
  return nvpairValue(found.value, 'instance_attributes', parameter);
}

/**
 * Sets a secret. If no value is given, prompts for it without echo, because other programs may save a command line in
 * their history.
 */
async function setSecret(shell: CrmShell, input: SecretInput): Promise<ShellExitCode> {
  const prompt = `${input.parameter} of ${input.resource}: `;
  const value = input.value ?? (await shell.io.ask?.(prompt, { isSecret: true }));
  if (value === undefined || value.trim() === '')
    return reportShellError(
      shell,
      'missing value; specify it, or run this command in a terminal to be prompted for it',
    );
  return keepSecret(shell, input, value);
}

function stashSecret(
  shell: CrmShell,
  input: SecretInput,
  now: string | undefined,
): ShellExitCode | Promise<ShellExitCode> {
  const { resource, parameter } = input;
  // The code that runs the agent treats an empty file as a missing secret, so the resource would not start.
  if (now === undefined || now.trim() === '')
    return reportShellError(shell, `${parameter} is not set for ${resource}`, 105);
  if (now !== SECRET_IN_FILE) return keepSecret(shell, input, now);
  printShellInfo(shell, `parameter ${parameter} of ${resource} is already stored in a file`);
  return SHELL_EXIT_OK;
}

/**
 * Writes the secret files before changing the configuration. If the configuration were changed first, the service
 * could not be restarted until the files existed.
 */
async function keepSecret(
  shell: CrmShell,
  { resource, parameter, skipsAbsent = shell.options.isForced }: SecretInput,
  value: string,
): Promise<ShellExitCode> {
  const pair = { name: parameter, value: SECRET_IN_FILE };
  const edit = (cib: XmlElement): ShellCibEdit =>
    setResourcePair(cib, resource, 'instance_attributes', pair);
  const agreed = await confirmSecretEffects(shell, edit);
  if (agreed !== SHELL_EXIT_OK) return agreed;
  const written = await writeSecretFiles(shell, { resource, parameter }, value, skipsAbsent);
  if (!written.ok)
    return reportShellError(
      shell,
      `could not store the secret on all nodes, so the configuration is unchanged: ${written.fault}. Use "crm --force" to skip those nodes`,
      SHELL_EXIT_UNSAFE,
    );
  for (const fault of written.value)
    printShellWarning(
      shell,
      `${fault}; ${resource} cannot run on that node until you run "crm resource secret ${resource} sync ${parameter}"`,
    );
  return changeCib(shell, edit);
}

/** Asks the user to confirm the effects. Call this before writing any file, so that declining changes nothing. */
async function confirmSecretEffects(
  shell: CrmShell,
  edit: (cib: XmlElement) => ShellCibEdit,
): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const { cib: before, version: base } = read.value;
  const edited = edit(before);
  if (!edited.ok) return reportShellError(shell, edited.fault);
  if (await confirmImmediateEffects(shell, { base, before, cib: edited.value }))
    return SHELL_EXIT_OK;
  return reportShellError(shell, 'nothing was changed', SHELL_EXIT_UNSAFE);
}

/** Runs an action on an existing secret. The value is never printed; authorized users can read it from its file. */
async function useSecret(shell: CrmShell, input: SecretInput): Promise<ShellExitCode> {
  const { action, resource, parameter } = input;
  if (action === 'check') return checkSecret(shell, input);
  if (action === 'show') {
    shell.io.out(
      `parameter ${parameter} of ${resource} is stored in ${secretPath(shell, input)}\n`,
    );
    return SHELL_EXIT_OK;
  }
  const own = await readLocalSecret(shell, input);
  if (!own.ok) return reportShellError(shell, own.fault);
  return action === 'sync'
    ? keepSecret(shell, input, own.value)
    : forgetSecret(shell, input, own.value);
}

/** Checks that the secret is intact and identical on all nodes. */
async function checkSecret(shell: CrmShell, place: SecretPlace): Promise<ShellExitCode> {
  const read = await readSecretFiles(shell, place, () => true);
  if (!read.ok) return reportShellError(shell, read.fault);
  const [first] = read.value.flatMap(({ answer }) => (answer.ok ? [answer.value] : []));
  let worst = SHELL_EXIT_OK;
  for (const { host, answer } of read.value) {
    if (answer.ok && answer.value === first) shell.io.out(`${host.name}: ok\n`);
    else
      worst = reportShellError(
        shell,
        `${host.name}: ${answer.ok ? 'differs from the other nodes' : answer.fault}`,
      );
  }
  return worst;
}

/**
 * Deletes the secret files. `value` is written back to the configuration; if it is null, the parameter is deleted as
 * well.
 */
async function forgetSecret(
  shell: CrmShell,
  place: SecretPlace,
  value: string | null,
): Promise<ShellExitCode> {
  const { resource, parameter } = place;
  const pair = { name: parameter, value };
  const code = await changeCib(
    shell,
    (cib) => setResourcePair(cib, resource, 'instance_attributes', pair),
    confirmImmediateEffects,
  );
  if (code !== SHELL_EXIT_OK) return code;
  const removed = await removeSecretFiles(shell, place);
  if (removed !== SHELL_EXIT_OK) {
    const retry = shellLine('cibsecret', '-C', 'delete', resource, parameter);
    printShellInfo(
      shell,
      `the configuration no longer uses the secret files; to delete the remaining ones, run: ${retry}`,
    );
  }
  return removed;
}

export async function removeSecretFiles(
  shell: CrmShell,
  place: SecretPlace,
): Promise<ShellExitCode> {
  const left = await deleteSecretFiles(shell, place);
  for (const fault of left) reportShellError(shell, `could not delete the secret file: ${fault}`);
  return left.length === 0 ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}

/**
 * The actions of Pacemaker's `cibsecret`, which runs `crm --cibsecret SCOPE -- ACTION …`. Unlike `crm resource secret`,
 * they skip nodes that are down, check only the local file, and can print a value.
 */
import { isSecretFileName, SECRET_IN_FILE } from '@holdfast/base';
import { CRM_EXIT } from '@holdfast/pacemaker-tools';
import {
  type CrmShell,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import {
  listLocalSecrets,
  readLocalSecret,
  type SecretPlace,
  writeSecretFiles,
} from '../../host/secret-files.ts';
import { readSecretParameter, removeSecretFiles, runSecretCommand } from './secret.ts';

const CHANGES = ['set', 'stash', 'unstash', 'delete'] as const;

export async function runCibsecret(
  shell: CrmShell,
  [action, resource = '', parameter = '', value]: readonly string[],
  usesCib: boolean,
): Promise<ShellExitCode> {
  if (action === 'sync') return syncSecrets(shell);
  const invalid = [resource, parameter].find((name) => !isSecretFileName(name));
  if (invalid !== undefined)
    return reportShellError(
      shell,
      `"${invalid}" is not a valid resource or parameter name`,
      CRM_EXIT.usage,
    );
  if (value?.trim() === '')
    return reportShellError(
      shell,
      'the value is empty; use "delete" to remove a secret',
      CRM_EXIT.usage,
    );
  const place = { resource, parameter };
  const change = CHANGES.find((each) => each === action);
  if (change === undefined) return checkSecret(shell, place, { usesCib, prints: action === 'get' });
  if (usesCib)
    return runSecretCommand(shell, { ...place, action: change, value, skipsAbsent: true });
  return value === undefined ? removeSecretFiles(shell, place) : distribute(shell, place, value);
}

async function checkSecret(
  shell: CrmShell,
  place: SecretPlace,
  { usesCib, prints }: { readonly usesCib: boolean; readonly prints: boolean },
): Promise<ShellExitCode> {
  const configured = usesCib ? await readSecretParameter(shell, place) : SECRET_IN_FILE;
  if (typeof configured === 'number') return configured;
  if (configured !== SECRET_IN_FILE) {
    const message = `parameter ${place.parameter} of ${place.resource} is not stored in a file`;
    return reportShellError(shell, message, CRM_EXIT.configuration);
  }
  const secret = await readLocalSecret(shell, place);
  if (!secret.ok) return reportShellError(shell, secret.fault, CRM_EXIT.digest);
  if (prints) shell.io.out(`${secret.value}\n`);
  return SHELL_EXIT_OK;
}

/** A damaged file is reported, and does not replace the copies on the other nodes. */
async function syncSecrets(shell: CrmShell): Promise<ShellExitCode> {
  let worst = SHELL_EXIT_OK;
  for (const place of await listLocalSecrets(shell)) {
    const secret = await readLocalSecret(shell, place);
    const code = secret.ok
      ? await distribute(shell, place, secret.value)
      : reportShellError(shell, secret.fault, CRM_EXIT.digest);
    if (code !== SHELL_EXIT_OK) worst = code;
  }
  return worst;
}

async function distribute(
  shell: CrmShell,
  place: SecretPlace,
  value: string,
): Promise<ShellExitCode> {
  // Only the first attempt uses SSH for a node whose daemon is stopped.
  const everywhere = await writeSecretFiles(shell, place, value, false);
  const written = everywhere.ok ? everywhere : await writeSecretFiles(shell, place, value, true);
  if (!written.ok) return reportShellError(shell, written.fault, CRM_EXIT.unavailable);
  for (const fault of written.value)
    printShellWarning(
      shell,
      `${place.parameter} of ${place.resource} was not copied: ${fault}; run "cibsecret sync" when that node is back`,
    );
  return SHELL_EXIT_OK;
}

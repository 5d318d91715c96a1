/** Locates, validates and writes this node's corosync.conf. */
import { join } from 'node:path';
import {
  errorMessage,
  fail,
  findUndecodedText,
  isMissingFileError,
  ok,
  type Result,
} from '@holdfast/base';
import {
  confArbitratorDevice,
  COROSYNC_CONF_PLACES,
  type CorosyncConf,
  describeConfFault,
  parseCorosyncConf,
} from '@holdfast/corosync-conf';
import { readSettingsFile } from '../core/settings-file.ts';
import {
  SHELL_EXIT_OK,
  type ShellExitCode,
  printShellInfo,
  reportShellError,
  type CrmShell,
  printShellWarning,
} from '../core/shell.ts';

/** The sysexits(3) codes for a missing file and for an invalid one. */
export const SHELL_EXIT_NO_INPUT: ShellExitCode = 66;
export const SHELL_EXIT_BAD_CONFIGURATION: ShellExitCode = 78;

export type ShellConfText = { readonly path: string; readonly text: string };

/** Returns the file that the daemon reads, which is the first of the two standard locations that exists. */
export async function corosyncConfShowCommand(
  shell: CrmShell,
): Promise<Result<ShellConfText, string>> {
  for (const place of COROSYNC_CONF_PLACES) {
    const path = join(shell.options.root, place);
    try {
      return ok({ path, text: await readSettingsFile(shell, path) });
    } catch (cause) {
      if (isMissingFileError(cause)) continue;
      return fail(`${path} cannot be read: ${errorMessage(cause)}`);
    }
  }
  return fail(`neither ${COROSYNC_CONF_PLACES.join(' nor ')} exists under ${shell.options.root}`);
}

export type OwnCorosyncConf = ShellConfText & { readonly conf: CorosyncConf };

export async function readOwnCorosyncConf(
  shell: CrmShell,
): Promise<Result<OwnCorosyncConf, string>> {
  const file = await corosyncConfShowCommand(shell);
  if (!file.ok) return file;
  const parsed = parseCorosyncConf(file.value.text, file.value.path);
  return parsed.ok
    ? ok({ ...file.value, conf: parsed.value })
    : fail(parsed.fault.map(describeConfFault).join(' '));
}

/** Returns true if an arbitrator is configured, and false if none is or the file cannot be read. */
export async function hasClusterArbitrator(shell: CrmShell): Promise<boolean> {
  const own = await readOwnCorosyncConf(shell);
  return own.ok && confArbitratorDevice(own.value.conf.quorum) !== undefined;
}

/** Returns the configuration, or the errors that would prevent a daemon from starting, one sentence each. */
export async function readStartableConf(
  shell: CrmShell,
  { path, text }: ShellConfText,
): Promise<Result<CorosyncConf, readonly string[]>> {
  const parsed = parseCorosyncConf(text, path);
  const faults = parsed.ok ? parsed.value.refusals : parsed.fault;
  if (!parsed.ok || faults.length > 0) return fail(faults.map(describeConfFault));
  const { corosyncConfTimeConflicts } = await import('./corosync-timeouts.ts');
  const conflicts = await corosyncConfTimeConflicts(shell, parsed.value);
  return conflicts.length > 0 ? fail(conflicts) : parsed;
}

export function reportUnstartableConf(shell: CrmShell, faults: readonly string[]): ShellExitCode {
  reportShellError(shell, 'nothing was written: the daemon would not start with this change');
  for (const fault of faults) reportShellError(shell, fault);
  return SHELL_EXIT_BAD_CONFIGURATION;
}

/**
 * Replaces the file with `text`, provided that a daemon could start with it. Only new warnings are printed. `next`
 * tells the user what to do afterward.
 */
export async function corosyncConfWriteCommand(
  shell: CrmShell,
  { path, text: before }: ShellConfText,
  text: string,
  next = '; copy it to the other nodes, then run crm corosync reload',
): Promise<ShellExitCode> {
  const undecoded = findUndecodedText(text);
  if (undecoded !== undefined)
    return reportShellError(
      shell,
      `${path} was not written: ${undecoded}`,
      SHELL_EXIT_BAD_CONFIGURATION,
    );
  const parsed = await readStartableConf(shell, { path, text });
  if (!parsed.ok) return reportUnstartableConf(shell, parsed.fault);
  const old = parseCorosyncConf(before, path);
  const known = new Set(old.ok ? old.value.warnings.map(({ key, what }) => `${key} ${what}`) : []);
  for (const warning of parsed.value.warnings) {
    if (!known.has(`${warning.key} ${warning.what}`))
      printShellWarning(shell, describeConfFault(warning));
  }
  try {
    await shell.io.replaceFile(path, text);
  } catch (cause) {
    const words = errorMessage(cause);
    return reportShellError(shell, `${path} cannot be written: ${words}`);
  }
  printShellInfo(shell, `wrote ${path} on this node${next}`);
  return SHELL_EXIT_OK;
}

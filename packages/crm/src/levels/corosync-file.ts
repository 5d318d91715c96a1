/** corosync.conf on this node: where it is, what is wrong with it, and how it is written. */
import { join } from 'node:path';
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import {
  confArbitratorDevice,
  type CorosyncConf,
  describeConfFault,
  parseCorosyncConf,
} from '@holdfast/corosync-conf';
import {
  SHELL_EXIT_OK,
  type ShellExitCode,
  printShellInfo,
  reportShellError,
  type CrmShell,
  printShellWarning,
} from '../shell/shell.ts';

/** The exit codes of sysexits(3) for a file that is not there, and for one that is wrong. */
export const SHELL_EXIT_NO_INPUT: ShellExitCode = 66;
export const SHELL_EXIT_BAD_CONFIGURATION: ShellExitCode = 78;

export const COROSYNC_CONF_PLACES = ['etc/holdfast/corosync.conf', 'etc/corosync/corosync.conf'];

export type ShellConfText = { readonly path: string; readonly text: string };

/** The file the daemon reads: the first of its two places that there is. */
export async function corosyncConfShowCommand(
  shell: CrmShell,
): Promise<Result<ShellConfText, string>> {
  for (const place of COROSYNC_CONF_PLACES) {
    const path = join(shell.options.root, place);
    try {
      return ok({ path, text: await shell.io.readFile(path) });
    } catch (cause) {
      if (cause instanceof Error && 'code' in cause && cause.code === 'ENOENT') continue;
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

/** False also where the file cannot be read. */
export async function hasClusterArbitrator(shell: CrmShell): Promise<boolean> {
  const own = await readOwnCorosyncConf(shell);
  return own.ok && confArbitratorDevice(own.value.conf.quorum) !== undefined;
}

/** The configuration, or why a daemon would not start with it, one sentence each. */
export async function readStartableConf(
  shell: CrmShell,
  { path, text }: ShellConfText,
): Promise<Result<CorosyncConf, readonly string[]>> {
  const parsed = parseCorosyncConf(text, path);
  const faults = parsed.ok ? parsed.value.refusals : parsed.fault;
  if (!parsed.ok || faults.length > 0) return fail(faults.map(describeConfFault));
  const { corosyncConfTimeConflicts } = await import('./corosync-times.ts');
  const conflicts = await corosyncConfTimeConflicts(shell, parsed.value);
  return conflicts.length > 0 ? fail(conflicts) : parsed;
}

export function reportUnstartableConf(shell: CrmShell, faults: readonly string[]): ShellExitCode {
  reportShellError(shell, 'nothing was written: the daemon would not start with this change');
  for (const fault of faults) reportShellError(shell, fault);
  return SHELL_EXIT_BAD_CONFIGURATION;
}

/**
 * Writes `text` over the file, if a daemon would start with it. What it warned of before is not told
 * again. `next`: what is left to do.
 */
export async function corosyncConfWriteCommand(
  shell: CrmShell,
  { path, text: before }: ShellConfText,
  text: string,
  next = '; copy it to the other nodes, then run crm corosync reload',
): Promise<ShellExitCode> {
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

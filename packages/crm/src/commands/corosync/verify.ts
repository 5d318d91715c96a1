/** Checks whether a daemon would start with a corosync.conf, and shows the resulting voting rules. */
import { join } from 'node:path';
import { errorMessage } from '@holdfast/base';
import {
  confExternalNeeds,
  type CorosyncConf,
  corosyncConfFaultsOnHost,
  describeConfFault,
  describeCorosyncQuorumRules,
  effectiveQuorumConf,
  HOLDFAST_CONF_PATH,
  parseCorosyncConf,
} from '@holdfast/corosync-conf';
import { describeKeyFault } from '@holdfast/datagram-crypto';
import { readSettingsFile } from '../../core/settings-file.ts';
import { clusterKeyFault } from '../../host/cluster-key.ts';
import {
  SHELL_EXIT_OK,
  type ShellExitCode,
  reportShellError,
  reportShellDaemonFault,
  type CrmShell,
  printShellWarning,
} from '../../core/shell.ts';
import { callDaemonFromShell } from '../../core/shell.ts';
import {
  SHELL_EXIT_BAD_CONFIGURATION,
  SHELL_EXIT_NO_INPUT,
  corosyncConfShowCommand,
} from '../../host/corosync-file.ts';
import { corosyncConfTimeConflicts } from '../../host/corosync-timeouts.ts';
import { corosyncConfFindings } from '../../host/corosync-findings.ts';
import { fetchCib } from '../../core/cib/change.ts';

/**
 * Implements `verify [FILE]`, which prints every error and warning with its line, followed by the effective voting
 * rules.
 */
export async function corosyncConfVerifyCommand(
  shell: CrmShell,
  file: string | undefined,
): Promise<ShellExitCode> {
  const text = await textOf(shell, file);
  if (typeof text === 'number') return text;
  const parsed = parseCorosyncConf(text.text, text.path);
  if (!parsed.ok) {
    for (const fault of parsed.fault) reportShellError(shell, describeConfFault(fault));
    return SHELL_EXIT_BAD_CONFIGURATION;
  }
  const conf = parsed.value;
  const said = new Set(conf.refusals.map(({ line, key }) => `${line} ${key}`));
  for (const warning of conf.warnings) {
    if (!said.has(`${warning.line} ${warning.key}`))
      printShellWarning(shell, describeConfFault(warning));
  }
  const wrong = [
    ...conf.refusals.map(describeConfFault),
    ...(await nameFaults(shell, conf)),
    ...(await keyFaults(shell, conf)),
    ...(await corosyncConfTimeConflicts(shell, conf)),
  ];
  for (const sentence of await doubtsHere(shell, conf)) printShellWarning(shell, sentence);
  for (const sentence of wrong) reportShellError(shell, sentence);
  if (wrong.length > 0) return SHELL_EXIT_BAD_CONFIGURATION;
  for (const rule of rulesOf(conf)) shell.io.out(`${rule}\n`);
  if (file === undefined) await compareWithRunning(shell);
  return SHELL_EXIT_OK;
}

async function textOf(
  shell: CrmShell,
  file: string | undefined,
): Promise<{ readonly path: string; readonly text: string } | ShellExitCode> {
  if (file === undefined) {
    const read = await corosyncConfShowCommand(shell);
    return read.ok ? read.value : reportShellError(shell, read.fault, SHELL_EXIT_NO_INPUT);
  }
  try {
    return { path: file, text: await readSettingsFile(shell, file) };
  } catch (cause) {
    const words = errorMessage(cause);
    return reportShellError(shell, `${file} cannot be read: ${words}`, SHELL_EXIT_NO_INPUT);
  }
}

/** Returns an error for each host name that does not resolve on this host. */
async function nameFaults(shell: CrmShell, conf: CorosyncConf): Promise<readonly string[]> {
  const { names } = confExternalNeeds(conf);
  const faults: string[] = [];
  for (const { name, line } of names) {
    if (await shell.io.resolves(name)) continue;
    faults.push(
      `${conf.file}:${line}: nodelist.node "${name}" is not an IP address and cannot be resolved; use the IP address.`,
    );
  }
  return faults;
}

/**
 * Returns the errors that a daemon would report for the key. The file is always treated as if it were this node's
 * own.
 */
async function keyFaults(shell: CrmShell, conf: CorosyncConf): Promise<readonly string[]> {
  const own = await corosyncConfShowCommand(shell);
  const fault = clusterKeyFault(
    conf,
    own.ok ? own.value.path : join(shell.options.root, HOLDFAST_CONF_PATH),
  );
  if (fault === undefined) return [];
  if (fault.kind !== 'forbidden')
    return [`${conf.file}: encryption is enabled. ${describeKeyFault(fault)}`];
  printShellWarning(shell, `only root can verify the key: ${fault.path}`);
  return [];
}

/** Returns warnings about settings that are valid in general but wrong for this host or cluster. */
async function doubtsHere(shell: CrmShell, conf: CorosyncConf): Promise<readonly string[]> {
  const names = confExternalNeeds(conf).names.map(({ name }) => name);
  const host = await shell.io.host?.(names);
  const live = await fetchCib(shell);
  return [
    ...(host === undefined ? [] : corosyncConfFaultsOnHost(conf, host).map(describeConfFault)),
    ...(await corosyncConfFindings(conf, live.ok ? live.value.cib : undefined)),
  ];
}

function rulesOf(conf: CorosyncConf): readonly string[] {
  const [first] = conf.nodes;
  const effective = first === undefined ? undefined : effectiveQuorumConf(conf, first.id);
  return effective?.ok === true ? describeCorosyncQuorumRules(conf.nodes, effective.value) : [];
}

/** If a daemon is running on this host, reports whether a reload would change anything. */
async function compareWithRunning(shell: CrmShell): Promise<void> {
  const answer = await callDaemonFromShell(shell, 'corosync.reload', {
    dry: true,
    user: shell.options.user,
  });
  if (!answer.ok) {
    if (answer.fault.code !== 'unreachable') reportShellDaemonFault(shell, answer.fault);
    return;
  }
  const count = answer.value.changes.length;
  if (count === 0) shell.io.out('the running daemon is using this file\n');
  else
    shell.io.out(
      `the running daemon is using a different version of this file: ${count} difference${count === 1 ? '' : 's'} (crm corosync reload --dry-run)\n`,
    );
}

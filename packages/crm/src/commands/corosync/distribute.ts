/**
 * Manages corosync.conf on the other nodes: `corosync push`, `corosync pull`, and `cluster rename`, which needs both.
 */
import { fail, findUndecodedText, type Result } from '@holdfast/base';
import { decodeTextFile } from '@holdfast/base/encoding';
import { getConfValues, parseCorosyncConf, setConfValue } from '@holdfast/corosync-conf';
import {
  type ClusterHost,
  type ClusterHostAccess,
  findClusterHosts,
  onClusterHosts,
} from '../../host/cluster-hosts.ts';
import { corosyncConfMode } from '../../host/cluster-key.ts';
import {
  corosyncConfShowCommand,
  corosyncConfWriteCommand,
  readStartableConf,
  SHELL_EXIT_BAD_CONFIGURATION,
  SHELL_EXIT_NO_INPUT,
  type ShellConfText,
} from '../../host/corosync-file.ts';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { diffOnCluster, reportHostAnswers } from '../cluster/run-on-nodes.ts';

/** Copies this node's file to the other nodes, provided that a daemon could start with it. */
export async function pushCorosyncConf(
  shell: CrmShell,
  nodes: readonly string[],
): Promise<ShellExitCode> {
  const read = await corosyncConfShowCommand(shell);
  if (!read.ok) return reportShellError(shell, read.fault, SHELL_EXIT_NO_INPUT);
  const undecoded = findUndecodedText(read.value.text);
  if (undecoded !== undefined)
    return reportShellError(
      shell,
      `${read.value.path}: ${undecoded}`,
      SHELL_EXIT_BAD_CONFIGURATION,
    );
  const parsed = await readStartableConf(shell, read.value);
  for (const fault of parsed.ok ? [] : parsed.fault) reportShellError(shell, fault);
  if (!parsed.ok) return SHELL_EXIT_BAD_CONFIGURATION;
  const hosts = await findClusterHosts(shell, nodes);
  if (!hosts.ok) return reportShellError(shell, hosts.fault);
  return writeConfOnNodes(shell, hosts.value, read.value);
}

export async function writeConfOnNodes(
  shell: CrmShell,
  hosts: readonly ClusterHost[],
  { path, text }: ShellConfText,
  next = '; run crm corosync reload to apply it',
): Promise<ShellExitCode> {
  const others = hosts.filter(({ isLocal }) => !isLocal);
  const conf = parseCorosyncConf(text, path);
  const mode = conf.ok ? corosyncConfMode(conf.value) : undefined;
  const answers = await onClusterHosts(shell, others, (access) =>
    access.writeFile(path, text, mode),
  );
  return reportHostAnswers(shell, answers, `wrote ${path}${next}`);
}

export async function diffCorosyncConf(
  shell: CrmShell,
  nodes: readonly string[],
  isChecksum: boolean,
): Promise<ShellExitCode> {
  const read = await corosyncConfShowCommand(shell);
  if (!read.ok) return reportShellError(shell, read.fault, SHELL_EXIT_NO_INPUT);
  return diffOnCluster(shell, read.value.path, nodes, isChecksum);
}

/** Copies another node's file to this node. */
export async function pullCorosyncConf(shell: CrmShell, node: string): Promise<ShellExitCode> {
  const own = await corosyncConfShowCommand(shell);
  if (!own.ok) return reportShellError(shell, own.fault, SHELL_EXIT_NO_INPUT);
  const hosts = await findClusterHosts(shell, [node]);
  if (!hosts.ok) return reportShellError(shell, hosts.fault);
  const [other] = await onClusterHosts(shell, hosts.value, (access) =>
    readConf(access.readFile(own.value.path), own.value.path),
  );
  if (other?.answer.ok !== true)
    return reportShellError(shell, `${node}: ${other?.answer.fault ?? 'no response'}`);
  return corosyncConfWriteCommand(shell, own.value, other.answer.value);
}

async function readConf(
  reading: Promise<Result<Buffer | undefined, string>>,
  path: string,
): Promise<Result<string, string>> {
  const read = await reading;
  if (!read.ok) return read;
  return read.value === undefined ? fail(`${path} does not exist`) : decodeTextFile(read.value);
}

/** Returns another node's file, or an error if it differs from the local one and `isAsGood` rejects it. */
export async function readSameConf(
  access: ClusterHostAccess,
  { path, text: own }: ShellConfText,
  isAsGood: (text: string) => boolean = () => false,
): Promise<Result<string, string>> {
  const text = await readConf(access.readFile(path), path);
  if (!text.ok || text.value === own || isAsGood(text.value)) return text;
  return fail(`${path} differs from the local copy; see crm corosync diff`);
}

/** Renames the cluster on all nodes or on none. All nodes must have the same file beforehand. */
export async function renameCluster(shell: CrmShell, name: string): Promise<ShellExitCode> {
  const own = await corosyncConfShowCommand(shell);
  if (!own.ok) return reportShellError(shell, own.fault, SHELL_EXIT_NO_INPUT);
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return reportShellError(shell, hosts.fault);
  const renamed = setConfValue(own.value.text, 'totem.cluster_name', name, undefined);
  if (!renamed.ok) return reportShellError(shell, renamed.fault);
  const others = hosts.value.filter(({ isLocal }) => !isLocal);
  const found = await onClusterHosts(shell, others, (access) => readSameConf(access, own.value));
  if (found.some(({ answer }) => !answer.ok)) {
    reportHostAnswers(
      shell,
      found.filter(({ answer }) => !answer.ok),
      '',
    );
    return reportShellError(shell, 'the cluster was not renamed');
  }
  const written = await corosyncConfWriteCommand(shell, own.value, renamed.value.text);
  if (written !== SHELL_EXIT_OK) return written;
  const there = { path: own.value.path, text: renamed.value.text };
  const code = await writeConfOnNodes(shell, hosts.value, there);
  shell.io.out(
    `The new name ${name} takes effect once holdfastd has been restarted on every node.\n`,
  );
  const arbitrator = getConfValues(own.value.text, 'quorum.device.net.host');
  if (arbitrator.ok)
    shell.io.out(
      `The arbitrator certificate is tied to the cluster name. After the restart, run crm cluster init qdevice --qnetd-hostname ${arbitrator.value.at(-1) ?? ''} to get a new one.\n`,
    );
  return code;
}

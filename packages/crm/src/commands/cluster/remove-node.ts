/**
 * Implements `cluster remove`, which removes a node permanently and deletes its copies of the key and the
 * configuration.
 */
import { dirname, join } from 'node:path';
import { fail, ok, type Result, sameNodeName } from '@holdfast/base';
import {
  ARBITRATOR_CERTIFICATE_PATHS,
  CLUSTER_STATE_PATH,
  WATCHDOG_CONF_PATH,
} from '@holdfast/bootstrap';
import {
  type CibFault,
  clusterOption,
  describeCibFault,
  isCibNodeDown,
  readCibStatus,
  readConfiguration,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { COROSYNC_CONF_PLACES, removeConfNode } from '@holdfast/corosync-conf';
import { cibFaultsWithArbitrator, verifyCibWithFencing } from '@holdfast/fencing';
import {
  type ClusterHost,
  type ClusterHostAccess,
  clusterHostNamed,
  crmOnHost,
  findClusterHosts,
  onClusterHosts,
} from '../../host/cluster-hosts.ts';
import { clusterKeyPath } from '../../host/cluster-key.ts';
import {
  corosyncConfShowCommand,
  corosyncConfWriteCommand,
  hasClusterArbitrator,
  readOwnCorosyncConf,
} from '../../host/corosync-file.ts';
import { withoutOtherCluster } from '../../host/other-cluster.ts';
import { restoreDivertedCommands } from '../../host/packaged-commands.ts';
import { changeCib, fetchCib, findCibNodeName } from '../../core/cib/change.ts';
import { warnOfRecordLoss } from '../../core/cib/data-records.ts';
import { nothingRunsInCibFile } from '../../core/cib/file.ts';
import {
  askConfirmation,
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  printShellWarning,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { NODE_STOP_MS_MAX } from './service-on-nodes.ts';
import { revokeOnRemainingNodes, revokeOnRemovedNode } from './setup/ssh/revocation.ts';
import { warnOfDeparture } from '../node/departure.ts';
import { writeConfOnNodes } from '../corosync/distribute.ts';

/** Empties a directory. The directory itself may be a mount point, which cannot be removed. */
const EMPTY_DIRECTORY = '[ ! -d "$1" ] || find "$1/" -mindepth 1 -delete';

export async function removeNodeFromCluster(
  shell: CrmShell,
  typed: string,
  isConfirmed: boolean,
): Promise<ShellExitCode> {
  if (shell.cibFile !== undefined)
    return reportShellDaemonFault(shell, nothingRunsInCibFile(shell.cibFile.path));
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return reportShellError(shell, hosts.fault);
  const node = clusterHostNamed(hosts.value, typed);
  if (!node.ok) return reportShellError(shell, node.fault, 105);
  const { name } = node.value;
  if (node.value.isLocal)
    return reportShellError(
      shell,
      `${name} is the local node: run this command on another node`,
      SHELL_EXIT_UNSAFE,
    );
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const hasArbitrator = await hasClusterArbitrator(shell);
  const dangers = [
    ...describeNodeRemovalRisks(read.value.cib, name, hasArbitrator),
    ...(await absentNodes(shell, hosts.value, name)),
  ];
  await warnOfDeparture(shell, { nodes: [name], action: 'stop' });
  for (const danger of dangers) printShellWarning(shell, danger);
  for (const text of newNodeRemovalWarnings(read.value.cib, name, hasArbitrator))
    printShellWarning(shell, text);
  warnOfRecordLoss(shell, { before: read.value.cib, cib: withoutNode(read.value.cib, name) });
  if (dangers.length > 0 && !shell.options.isForced)
    return reportShellError(
      shell,
      `the cluster would not be safe without ${name}; fix the problems above, or use --force`,
      SHELL_EXIT_UNSAFE,
    );
  if (!(await confirmsRemoval(shell, name, isConfirmed)))
    return reportShellError(
      shell,
      'nothing was removed; use --yes to remove the node without confirmation',
      SHELL_EXIT_UNSAFE,
    );
  const left = await stopAndClean(shell, node.value);
  if (!left.ok) return reportShellError(shell, left.fault, SHELL_EXIT_UNSAFE);
  await revokeOnRemainingNodes(shell, hosts.value, name);
  return forgetNode(shell, hosts.value, name);
}

async function confirmsRemoval(shell: CrmShell, name: string, isYes: boolean): Promise<boolean> {
  return (
    isYes || askConfirmation(shell, `Stop ${name} and permanently remove it from the cluster?`)
  );
}

/**
 * Returns a warning for each other node that is absent. The removed node's vote is still expected until all remaining
 * nodes have the new corosync.conf.
 */
async function absentNodes(
  shell: CrmShell,
  hosts: readonly ClusterHost[],
  name: string,
): Promise<readonly string[]> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  const members = status.ok ? status.value.ring.members : [];
  return hosts
    .filter((host) => host.name !== name && !members.includes(host.name))
    .map(
      (host) =>
        `${host.name} is offline: if ${name} also leaves, the remaining nodes may lose quorum and stop all resources`,
    );
}

/**
 * Returns the problems that removing the node would introduce. A two-node cluster has stricter requirements than a
 * larger one.
 */
export function describeNodeRemovalRisks(
  cib: XmlElement,
  name: string,
  hasArbitrator = false,
): readonly string[] {
  const after = withoutNode(cib, name);
  const { configuration } = readConfiguration(after);
  const members = configuration.nodes.filter(({ kind }) => kind === 'member');
  const before = new Set(faultsOf(cib, 'error', hasArbitrator));
  const isPairWithoutFencing =
    members.length === 2 && !clusterOption(configuration, 'stonith-enabled');
  return [
    ...faultsOf(after, 'error', hasArbitrator).filter((text) => !before.has(text)),
    ...(isPairWithoutFencing
      ? [
          'two nodes would remain with fencing disabled, so both would run all resources after a split; add a fence device for each node and run crm configure property stonith-enabled=true',
        ]
      : []),
  ];
}

/**
 * Returns the warnings that removing the node would introduce. For example, the node may be the only one with a
 * fencing delay, which prevents a fence race.
 */
function newNodeRemovalWarnings(
  cib: XmlElement,
  name: string,
  hasArbitrator: boolean,
): readonly string[] {
  const before = new Set(faultsOf(cib, 'warning', hasArbitrator));
  return faultsOf(withoutNode(cib, name), 'warning', hasArbitrator).filter(
    (text) => !before.has(text),
  );
}

function faultsOf(
  cib: XmlElement,
  wanted: CibFault['severity'],
  hasArbitrator: boolean,
): readonly string[] {
  return cibFaultsWithArbitrator(verifyCibWithFencing(cib), hasArbitrator)
    .filter(({ severity }) => severity === wanted)
    .map(describeCibFault);
}

/**
 * Returns the CIB without the node's entry and without the location constraints and fencing levels that refer only to
 * it.
 */
export function withoutNode(element: XmlElement, name: string): XmlElement {
  const kept = element.children.filter(
    (child) => child.kind !== 'element' || !isAboutNode(child, name),
  );
  const children = kept.map((child) =>
    child.kind === 'element' ? withoutNode(child, name) : child,
  );
  return withChildren(element, children);
}

function isAboutNode({ name: tag, attributes }: XmlElement, name: string): boolean {
  switch (tag) {
    case 'node':
      return sameNodeName(attributes['uname'] ?? '', name);
    case 'rsc_location':
      return sameNodeName(attributes['node'] ?? '', name);
    case 'fencing-level':
      return sameNodeName(attributes['target'] ?? '', name);
    default:
      return false;
  }
}

/**
 * Stops the node and deletes its cluster files. An unreachable node may be removed only if it is known to run no
 * resources.
 */
async function stopAndClean(shell: CrmShell, node: ClusterHost): Promise<Result<void, string>> {
  const { root } = shell.options;
  const files = await filesOfNode(shell);
  if (!files.ok) return files;
  const directory = join(root, CLUSTER_STATE_PATH);
  const list = [...files.value, directory].join(', ');
  const [end] = await onClusterHosts(shell, [node], async (access) => {
    const stop = crmOnHost(['--force', '--root', root, 'cluster', 'stop']);
    const stopped = await access.run(stop, { timeoutMs: NODE_STOP_MS_MAX });
    if (!stopped.ok) return stopped;
    // Exit code 102 means that no daemon is responding. The node's resources may still be running unless it left
    // cleanly.
    if (stopped.value.code === 102 && (await stateOfNode(shell, node.name)) !== 'down')
      return fail('its daemon is not responding, and its resources may still be running');
    if (![0, 102].includes(stopped.value.code)) return fail(stopped.value.stderr.trim());
    await access.run(crmOnHost(['--root', root, 'cluster', 'disable']));
    const deleted = await troubleOf(access, [
      'rm',
      '-rf',
      '--',
      ...(await withoutOtherCluster(shell, access, files.value)),
    ]);
    const emptied = await troubleOf(access, ['sh', '-c', EMPTY_DIRECTORY, 'sh', directory]);
    await revokeOnRemovedNode(shell, node.name, access);
    for (const line of await restoreDivertedCommands(root, access))
      printShellInfo(shell, `${node.name}: ${line}`);
    return ok(deleted ?? emptied);
  });
  if (end?.answer.ok === true) {
    const trouble = end.answer.value;
    if (trouble === undefined)
      printShellInfo(
        shell,
        `${node.name} has left the cluster; its key and configuration have been deleted`,
      );
    else
      printShellWarning(
        shell,
        `${node.name} has left the cluster but still has the cluster key (${trouble}): delete ${list} on that node, or generate a new key (holdfast keygen)`,
      );
    return ok(undefined);
  }
  const state = await stateOfNode(shell, node.name);
  if (state !== 'down')
    return fail(
      `${node.name} ${state === 'member' ? 'is still a member' : 'is not confirmed off'} and could not be stopped (${end?.answer.fault ?? ''}); stop the cluster on that node, or run crm node fence ${node.name}`,
    );
  printShellWarning(
    shell,
    `${node.name} could not be reached and still has the cluster key: delete ${list} on that node, or generate a new key (holdfast keygen)`,
  );
  return ok(undefined);
}

async function troubleOf(
  access: ClusterHostAccess,
  command: readonly string[],
): Promise<string | undefined> {
  const end = await access.run(command);
  if (!end.ok) return end.fault;
  return end.value.code === 0 ? undefined : end.value.stderr.trim();
}

/**
 * Returns the files that make a host a node of this cluster. All standard locations are included, because the node
 * may use a different one than this host.
 */
async function filesOfNode(shell: CrmShell): Promise<Result<readonly string[], string>> {
  const own = await readOwnCorosyncConf(shell);
  if (!own.ok) return own;
  const { path, conf } = own.value;
  const key = clusterKeyPath(conf);
  const { root } = shell.options;
  const confs = [path, ...COROSYNC_CONF_PLACES.map((each) => join(root, each))];
  const keys = confs.map((each) => join(dirname(each), 'authkey'));
  // The watchdog may be monitoring this cluster's shared disks, and would reset the host if they disappeared.
  const watchdog = join(root, WATCHDOG_CONF_PATH);
  // If the host kept the certificates, it could still impersonate this cluster.
  const certificates = conf.quorum.device === undefined ? [] : ARBITRATOR_CERTIFICATE_PATHS;
  const secrets = [
    ...(key === undefined ? [] : [key]),
    ...certificates.map((each) => join(root, each)),
  ];
  return ok([...new Set([...confs, ...keys, ...secrets, watchdog])]);
}

async function stateOfNode(shell: CrmShell, name: string): Promise<'member' | 'down' | 'unknown'> {
  const read = await fetchCib(shell);
  if (!read.ok) return 'unknown';
  // The node has never been a member.
  if (findCibNodeName(read.value.cib, name) === undefined) return 'down';
  const state = readCibStatus(read.value.cib).nodes.find((node) => sameNodeName(node.name, name));
  if (state?.inCluster === true) return 'member';
  return isCibNodeDown(state) ? 'down' : 'unknown';
}

/** Removes the node from corosync.conf on all remaining nodes, then from the ring, and then from the CIB. */
async function forgetNode(
  shell: CrmShell,
  hosts: readonly ClusterHost[],
  name: string,
): Promise<ShellExitCode> {
  const own = await corosyncConfShowCommand(shell);
  if (!own.ok) return reportShellError(shell, own.fault);
  const removed = removeConfNode(own.value.text, name);
  if (!removed.ok) return reportShellError(shell, removed.fault);
  const rest = hosts.filter((host) => host.name !== name);
  const text = removed.value;
  const written = await corosyncConfWriteCommand(shell, own.value, text);
  if (written !== SHELL_EXIT_OK) return written;
  const there = await writeConfOnNodes(shell, rest, { path: own.value.path, text });
  if (there !== SHELL_EXIT_OK)
    return reportShellError(
      shell,
      'the node is still configured in the ring: run crm corosync push, then crm corosync reload',
    );
  const { user } = shell.options;
  const reloaded = await callDaemonFromShell(shell, 'corosync.reload', { dry: false, user });
  if (!reloaded.ok) return reportShellDaemonFault(shell, reloaded.fault);
  return changeCib(shell, (cib) => ok(withoutNode(cib, name)));
}

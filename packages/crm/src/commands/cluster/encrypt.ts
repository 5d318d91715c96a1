/**
 * Implements `cluster encrypt`. An encrypted and an unencrypted daemon cannot hear each other, and would fence each
 * other. All daemons therefore stop before any starts again, and maintenance mode keeps the services running.
 */
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { fail, listOf, monotonicNow, ok, type Result, sameNodeName } from '@holdfast/base';
import { setCibClusterProperty } from '@holdfast/cib';
import { getConfValues, parseCorosyncConf, setConfValue } from '@holdfast/corosync-conf';
import { readClusterFromXml } from '@holdfast/crm-status';
import { describeKeyFault, writeKeyFile } from '@holdfast/datagram-crypto';
import { changeCib, fetchCib } from '../../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { type ClusterHost, findClusterHosts, onClusterHosts } from '../../host/cluster-hosts.ts';
import { clusterKeyFault, clusterKeyPath } from '../../host/cluster-key.ts';
import {
  corosyncConfWriteCommand,
  readOwnCorosyncConf,
  type ShellConfText,
} from '../../host/corosync-file.ts';
import { readSameConf, writeConfOnNodes } from '../corosync/distribute.ts';
import { performStep } from './service-on-nodes.ts';
import { LOCAL_STEPS } from './service.ts';

const REJOIN = { limitMs: 120_000, pollMs: 500 } as const;

export async function encryptCluster(shell: CrmShell): Promise<ShellExitCode> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!status.ok) return reportShellDaemonFault(shell, status.fault);
  const list = await callDaemonFromShell(shell, 'cluster.findings', { waitMs: 0 });
  if (!list.ok) return reportShellDaemonFault(shell, list.fault);
  if (!list.value.findings.some(({ code }) => code === 'unencrypted')) {
    printShellInfo(shell, 'cluster traffic is already encrypted');
    return SHELL_EXIT_OK;
  }
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return reportShellError(shell, hosts.fault);
  const absent = absentNodes(hosts.value, status.value.ring.members);
  if (absent.length > 0)
    return reportShellError(shell, `all nodes must be online; start ${listOf(absent)}`);
  return (await writeFiles(shell, hosts.value)) || restartTogether(shell, hosts.value);
}

function absentNodes(hosts: readonly ClusterHost[], members: readonly string[]): readonly string[] {
  return hosts
    .map(({ name }) => name)
    .filter((name) => !members.some((member) => sameNodeName(member, name)));
}

/** An explicit `none` would override `secauth`. A text that cannot be edited is returned as it is. */
function withEncryption(original: string): string {
  const isNone = (path: string): boolean => {
    const values = getConfValues(original, path);
    return values.ok && values.value.includes('none');
  };
  return Object.entries({ secauth: 'on', crypto_cipher: 'aes256', crypto_hash: 'sha256' })
    .filter(([key]) => key === 'secauth' || isNone(`totem.${key}`))
    .reduce((text, [key, value]) => {
      const edited = setConfValue(text, `totem.${key}`, value, 0);
      return edited.ok ? edited.value.text : text;
    }, original);
}

/** Changes no corosync.conf until every node has the key. An interrupted attempt can be repeated. */
async function writeFiles(shell: CrmShell, hosts: readonly ClusterHost[]): Promise<ShellExitCode> {
  const own = await readOwnCorosyncConf(shell);
  if (!own.ok) return reportShellError(shell, own.fault);
  const next = { path: own.value.path, text: withEncryption(own.value.text) };
  const key = await provideKey(next);
  if (!key.ok) return reportShellError(shell, key.fault);
  const others = hosts.filter(({ isLocal }) => !isLocal);
  const answers = await onClusterHosts<unknown>(shell, others, async (access) => {
    const same = await readSameConf(access, next, (text) => withEncryption(text) === next.text);
    if (!same.ok || key.value === undefined) return same;
    return access.writeFile(key.value.path, key.value.bytes, 0o400);
  });
  for (const { host, answer } of answers)
    if (!answer.ok) return reportShellError(shell, `${host.name}: ${answer.fault}`);
  return (
    (await corosyncConfWriteCommand(shell, own.value, next.text, '')) ||
    writeConfOnNodes(shell, hosts, next, '')
  );
}

/** Returns this node's key file, and creates it if it is missing. Returns undefined if corosync.conf has the key. */
async function provideKey({
  path: confPath,
  text,
}: ShellConfText): Promise<Result<{ path: string; bytes: Buffer } | undefined, string>> {
  const conf = parseCorosyncConf(text, confPath);
  if (!conf.ok || !conf.value.totem.sealed)
    return fail(`cannot set secauth: on in ${confPath}; see crm corosync verify`);
  const path = clusterKeyPath(conf.value);
  const fault = clusterKeyFault(conf.value, confPath);
  if (fault?.kind === 'absent' && path !== undefined) {
    const written = writeKeyFile(path);
    if (!written.ok) return fail(describeKeyFault(written.fault));
  } else if (fault !== undefined) return fail(describeKeyFault(fault));
  return ok(path === undefined ? undefined : { path, bytes: await readFile(path) });
}

async function restartTogether(
  shell: CrmShell,
  hosts: readonly ClusterHost[],
): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const { isMaintenance } = readClusterFromXml(read.value.cib, shell.io.now()).options;
  const setMaintenance = async (value: string): Promise<ShellExitCode> =>
    isMaintenance
      ? SHELL_EXIT_OK
      : changeCib(shell, (cib) => ok(setCibClusterProperty(cib, 'maintenance-mode', value)));
  const perform = (step: 'stop' | 'start'): Promise<ShellExitCode> =>
    performStep(shell, step, { hosts, prefix: [] }, (each) => LOCAL_STEPS[each](shell));
  const entered = await setMaintenance('true');
  if (entered !== SHELL_EXIT_OK) return entered;
  const code = (await perform('stop')) || (await perform('start'));
  if (code !== SHELL_EXIT_OK || !(await awaitMembers(shell, hosts)))
    return reportShellError(
      shell,
      'not all daemons have restarted, so the cluster stays in maintenance mode; run crm cluster restart --all, and crm maintenance off when all nodes are online',
    );
  printShellInfo(shell, 'cluster traffic is now encrypted');
  return setMaintenance('false');
}

/** A node that is absent when the maintenance ends would be fenced. */
async function awaitMembers(shell: CrmShell, hosts: readonly ClusterHost[]): Promise<boolean> {
  const until = monotonicNow() + REJOIN.limitMs;
  while (monotonicNow() < until) {
    const read = await fetchCib(shell);
    const nodes = read.ok ? readClusterFromXml(read.value.cib, shell.io.now()).nodes : [];
    const online = nodes.filter(({ isOnline }) => isOnline).map(({ name }) => name);
    if (absentNodes(hosts, online).length === 0) return true;
    await sleep(REJOIN.pollMs);
  }
  return false;
}

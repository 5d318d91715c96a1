/** Runs commands and handles files on several nodes at once: `cluster run`, `copy` and `diff`. */
import { createHash } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import {
  type ClusterHost,
  type ClusterHostAnswer,
  findClusterHosts,
  onClusterHosts,
  selectClusterHosts,
} from '../../host/cluster-hosts.ts';
import { runHostProgramWithInput } from '../../host/run-program.ts';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { copyTree, isFollowedLink } from './copy-tree.ts';

/** A copied file is held in memory. */
const COPY_BYTES_MAX = 2 * 1024 ** 3;

const COMMAND_MS_MAX = 10 * 60_000;

/**
 * Runs a command on the nodes and prefixes each output line with the node's name. Fails if the command fails on any
 * node.
 */
export async function runOnCluster(
  shell: CrmShell,
  command: string,
  nodes: readonly string[],
): Promise<ShellExitCode> {
  const hosts = await findClusterHosts(shell, nodes);
  if (!hosts.ok) return reportShellError(shell, hosts.fault);
  const answers = await onClusterHosts(shell, hosts.value, (access) =>
    access.run(['sh', '-c', command], { timeoutMs: COMMAND_MS_MAX }),
  );
  let worst = SHELL_EXIT_OK;
  for (const { host, answer } of answers) {
    if (!answer.ok) {
      worst = reportShellError(shell, `${host.name}: ${answer.fault}`);
      continue;
    }
    const { code, stdout, stderr } = answer.value;
    shell.io.out(withNames(host.name, stdout.toString('utf8')));
    shell.io.err(withNames(host.name, stderr));
    if (code !== 0) worst = reportShellError(shell, `${host.name}: exit code ${code}`);
  }
  return worst;
}

function withNames(name: string, text: string): string {
  const lines = text.replace(/\n$/, '').split('\n');
  return text === '' ? '' : lines.map((line) => `${name}: ${line}\n`).join('');
}

/** Copies a local file, link or directory to the same path on the other nodes, preserving its permissions. */
export async function copyToCluster(
  shell: CrmShell,
  file: string,
  nodes: readonly string[],
): Promise<ShellExitCode> {
  const path = resolve(file);
  const status = await stat(path).catch(() => undefined);
  if (status === undefined || !(status.isFile() || status.isDirectory()))
    return reportShellError(shell, `${path} does not exist or is not a regular file or directory`);
  const hosts = await findClusterHosts(shell, nodes);
  if (!hosts.ok) return reportShellError(shell, hosts.fault);
  const isTree = status.isDirectory() || isFollowedLink(path);
  const content = isTree ? undefined : await shell.io.readBytes(path, COPY_BYTES_MAX);
  const others = hosts.value.filter(({ isLocal }) => !isLocal);
  const answers = await onClusterHosts(shell, others, (access, host) =>
    content === undefined
      ? copyTree(shell, path, host, access)
      : access.writeFile(path, content, status.mode & 0o777),
  );
  return reportHostAnswers(shell, answers, `wrote ${path}`);
}

/** Prints one result line per node. */
export function reportHostAnswers(
  shell: CrmShell,
  answers: readonly ClusterHostAnswer<unknown>[],
  done: string,
): ShellExitCode {
  for (const { host, answer } of answers) {
    if (answer.ok) shell.io.out(`${host.name}: ${done}\n`);
    else reportShellError(shell, `${host.name}: ${answer.fault}`);
  }
  return answers.every(({ answer }) => answer.ok) ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}

/** Compares a local file with the same path on other nodes. Exits with 1 if any differ, like diff(1). */
export async function diffOnCluster(
  shell: CrmShell,
  file: string,
  nodes: readonly string[],
  isChecksum: boolean,
): Promise<ShellExitCode> {
  const path = resolve(file);
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return reportShellError(shell, hosts.fault);
  const chosen = selectClusterHosts(hosts.value, nodes);
  if (!chosen.ok) return reportShellError(shell, chosen.fault);
  if (isChecksum) {
    const compared = hosts.value.filter((host) => host.isLocal || chosen.value.includes(host));
    return compareDigests(shell, path, compared);
  }
  const self = hosts.value.find(({ isLocal }) => isLocal)?.name ?? 'here';
  const others = chosen.value.filter(({ isLocal }) => !isLocal);
  const answers = await onClusterHosts(shell, others, async (access, { name }) => {
    const read = await access.readFile(path);
    if (!read.ok) return read;
    if (read.value === undefined) return fail(`${path} does not exist`);
    return diffWithLocalFile(path, [self, name], read.value);
  });
  for (const { host, answer } of answers) {
    if (!answer.ok) reportShellError(shell, `${host.name}: ${answer.fault}`);
    else shell.io.out(answer.value === '' ? `${host.name}: identical\n` : answer.value);
  }
  const isSame = answers.every(({ answer }) => answer.ok && answer.value === '');
  return isSame ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}

/** `nodes` are the names of this node and of the one that has `content`. */
export async function diffWithLocalFile(
  path: string,
  nodes: readonly [string, string],
  content: Buffer,
): Promise<Result<string, string>> {
  const labels = nodes.flatMap((name) => ['--label', `${name}:${path}`]);
  const end = await runHostProgramWithInput('diff', ['-u', ...labels, path, '-'], content);
  return end.code === 0 || end.code === 1
    ? ok(end.stdout.toString('utf8'))
    : fail(end.stderr.trim());
}

async function compareDigests(
  shell: CrmShell,
  path: string,
  hosts: readonly ClusterHost[],
): Promise<ShellExitCode> {
  const answers = await onClusterHosts(shell, hosts, async (access) => {
    const read = await access.readFile(path);
    if (!read.ok) return read;
    if (read.value === undefined) return fail(`${path} does not exist`);
    return ok(createHash('sha256').update(read.value).digest('hex'));
  });
  for (const { host, answer } of answers) {
    if (answer.ok) shell.io.out(`${host.name}: ${answer.value}\n`);
    else reportShellError(shell, `${host.name}: ${answer.fault}`);
  }
  const digests = new Set(answers.map(({ answer }) => (answer.ok ? answer.value : undefined)));
  return digests.size === 1 && !digests.has(undefined) ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}

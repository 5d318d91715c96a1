/** Implements `crm cluster backup`. */
import { existsSync, lstatSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { formatCib } from '@holdfast/cib';
import { fetchCibConfiguration } from '../../../core/cib/change.ts';
import { nothingRunsInCibFile } from '../../../core/cib/file.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellWarning,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { type ClusterHost, findClusterHosts } from '../../../host/cluster-hosts.ts';
import { readOwnCorosyncConf } from '../../../host/corosync-file.ts';
import { writeHostFile } from '../../../host/replace-file.ts';
import { catchHostFault } from '../../../host/system-errors.ts';
import { type Backup, BACKUP_FORMAT, packBackup } from './archive.ts';
import { encryptBackup, obtainPassphrase } from './encryption.ts';
import {
  type BackupPaths,
  collectNodeFiles,
  collectOwnNodeFiles,
  selectBackupPaths,
} from './node-files.ts';
import { collectServiceFiles } from './service-files.ts';
import { fileServerCommand } from '../../../host/files/operations.ts';
import { readServiceFiles } from '../../../host/files/scope.ts';
import { outputOfCommand, runOnMember } from '../../../host/member-command.ts';

type BackupInput = {
  readonly file: string | undefined;
  readonly encrypt: boolean;
  readonly passphraseFile: string | undefined;
  readonly force: boolean;
};

export async function backUpCluster(shell: CrmShell, input: BackupInput): Promise<ShellExitCode> {
  if (shell.cibFile !== undefined)
    return reportShellDaemonFault(shell, nothingRunsInCibFile(shell.cibFile.path));
  if (shell.options.root === '/' && process.getuid?.() !== 0)
    return reportShellError(shell, 'this command requires root', SHELL_EXIT_UNSAFE);
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!status.ok) return reportShellDaemonFault(shell, status.fault);
  const written = await catchHostFault(() => writeBackup(shell, input, status.value.cluster));
  if (!written.ok) return reportShellError(shell, written.fault);
  return written.value.isComplete ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}

async function writeBackup(
  shell: CrmShell,
  input: BackupInput,
  cluster: string,
): Promise<Result<{ readonly isComplete: boolean }, string>> {
  const isEncrypted = input.encrypt || input.passphraseFile !== undefined;
  const file = input.file ?? defaultFileName(cluster, shell.io.now(), isEncrypted);
  const obstacle = checkDestination(file, input.force || shell.options.isForced);
  if (obstacle !== undefined) return fail(obstacle);
  const passphrase = isEncrypted
    ? await obtainPassphrase(shell, input.passphraseFile, true)
    : ok(undefined);
  if (!passphrase.ok) return passphrase;
  const backup = await collectBackup(shell, cluster);
  if (!backup.ok) return backup;
  const packed = await packBackup(backup.value);
  if (!packed.ok) return packed;
  const bytes =
    passphrase.value === undefined ? packed.value : encryptBackup(packed.value, passphrase.value);
  const { nodeFiles, isComplete } = backup.value;
  // The existing archive may be the only remaining copy of a lost node's files.
  const destination = isComplete || !existsSync(file) ? file : `${file}.partial`;
  await writeHostFile(destination, bytes, { mode: 0o600 });
  shell.io.out(describeBackup(destination, [...nodeFiles.keys()], isEncrypted));
  return ok({ isComplete });
}

function describeBackup(file: string, nodes: readonly string[], isEncrypted: boolean): string {
  const protection = isEncrypted
    ? 'The archive is encrypted, and cannot be restored without the passphrase.'
    : 'The archive contains the cluster key and passwords in plain text; use --encrypt to encrypt it.';
  return `Saved the configuration and the files of ${nodes.join(' and ')} in ${resolve(file)}.
${protection}
Copy it to a host outside the cluster. Application data is not included.
`;
}

function defaultFileName(cluster: string, now: number, isEncrypted: boolean): string {
  const time = new Date(now).toISOString().replace(/[-:]|\.\d+/g, '');
  return `holdfast-${cluster.replace(/[^\w.-]/g, '_')}-${time}.tar.gz${isEncrypted ? '.enc' : ''}`;
}

function checkDestination(file: string, isForced: boolean): string | undefined {
  if (file === '-') return 'the archive cannot be written to standard output; specify a file name';
  if (statSync(dirname(file), { throwIfNoEntry: false })?.isDirectory() !== true)
    return `directory ${dirname(file)} does not exist`;
  if (!existsSync(file)) return undefined;
  if (!lstatSync(file).isFile()) return `${file} is not a regular file; specify another name`;
  return isForced ? undefined : `${file} already exists; specify another name, or use --force`;
}

async function collectBackup(
  shell: CrmShell,
  cluster: string,
): Promise<Result<Backup & ServicePart, string>> {
  const { root } = shell.options;
  const own = await readOwnCorosyncConf(shell);
  if (!own.ok) return own;
  const read = await fetchCibConfiguration(shell);
  if (!read.ok) return fail(read.fault.message);
  const { conf } = own.value;
  const paths = selectBackupPaths(root, conf, read.value.cib);
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return hosts;
  const answers = await Promise.all(
    hosts.value.map(async (host) => ({ host, answer: await collectFrom(shell, host, paths) })),
  );
  const nodeFiles = new Map<string, Buffer>();
  for (const { host, answer } of answers) {
    if (answer.ok) nodeFiles.set(host.name, answer.value);
    else if (host.isLocal) return fail(`could not read this node's files: ${answer.fault}`);
    else printShellWarning(shell, `the files of ${host.name} are not included: ${answer.fault}`);
  }
  const manifest = {
    format: BACKUP_FORMAT,
    cluster,
    createdAt: new Date(shell.io.now()).toISOString(),
    nodes: conf.nodes.map(({ name, addresses }) => ({
      name,
      addresses,
      hasFiles: nodeFiles.has(name),
    })),
  };
  const services = await collectServices(
    shell,
    hosts.value.filter(({ name }) => nodeFiles.has(name)),
  );
  const isComplete = services.isComplete && nodeFiles.size === conf.nodes.length;
  return ok({ ...services, manifest, cib: formatCib(read.value.cib), nodeFiles, isComplete });
}

async function collectFrom(
  shell: CrmShell,
  host: ClusterHost,
  paths: BackupPaths,
): Promise<Result<Buffer, string>> {
  if (host.isLocal) return collectOwnNodeFiles(shell);
  const result = await runOnMember(shell, host, {
    ...fileServerCommand({ operation: 'backup' }),
    overSsh: (access) => collectNodeFiles(access, '', paths),
  });
  return outputOfCommand(result);
}

type ServicePart = Required<Pick<Backup, 'serviceFiles'>> & { readonly isComplete: boolean };

/** The services of a node with another root directory do not have their files there. */
async function collectServices(
  shell: CrmShell,
  hosts: readonly ClusterHost[],
): Promise<ServicePart> {
  const serviceFiles = new Map<string, Buffer>();
  if (shell.options.root !== '/') return { serviceFiles, isComplete: true };
  const list = await readServiceFiles(shell);
  const { files = [], gaps = [] } = list.ok ? list.value : {};
  const errors = list.ok ? [] : [list.fault];
  for (const host of files.length === 0 ? [] : hosts) {
    const packed = await collectServiceFiles(shell, host, files);
    if (packed.ok) serviceFiles.set(host.name, packed.value);
    else errors.push(packed.fault);
  }
  // The lists of the other nodes stand in for one that is missing.
  for (const { node, resource, reason } of gaps)
    if (resource !== undefined)
      printShellWarning(
        shell,
        `the files of ${resource} could not be listed on ${node}: ${reason}`,
      );
  for (const error of errors)
    printShellWarning(shell, `the files of the services are not included: ${error}`);
  return { serviceFiles, isComplete: errors.length === 0 };
}

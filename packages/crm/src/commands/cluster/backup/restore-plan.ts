/** Reads a backup and determines what restoring it would do on this host. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { errorMessage, fail, ok, type Result, sameNodeName } from '@holdfast/base';
import { CLUSTER_STATE_PATH, WATCHDOG_CONF_PATH } from '@holdfast/bootstrap';
import {
  encodeCibFile,
  parseXml,
  setCibClusterProperty,
  withoutCibDataRecords,
  type XmlElement,
} from '@holdfast/cib';
import { COROSYNC_CONF_PLACES } from '@holdfast/corosync-conf';
import { RESTORED_PROPERTY } from '@holdfast/status';
import type { CrmShell } from '../../../core/shell.ts';
import { setupsIn } from '../../../workloads/common/setups.ts';
import { hostAddresses } from '../setup/host.ts';
import { type Backup, type BackupManifest, unpackBackup } from './archive.ts';
import { decryptBackup, isEncryptedBackup, obtainPassphrase } from './encryption.ts';
import { BACKUP_BYTES_MAX, BACKUP_TOO_LARGE } from './limits.ts';
import { compareWithHost, readSavedEntries, type SavedEntry } from './restore-files.ts';
import { planServiceRestore, type ServiceRestore } from './service-files.ts';

export type RestoreSource = {
  readonly file: string;
  readonly node: string | undefined;
  readonly passphraseFile: string | undefined;
};

type SavedNode = BackupManifest['nodes'][number];

export type RestorePlan = {
  readonly manifest: BackupManifest;
  readonly node: SavedNode;
  /** The node whose files are used. It differs from `node` if that node was unreachable during the backup. */
  readonly filesFrom: string;
  readonly entries: readonly SavedEntry[];
  readonly services: ServiceRestore | undefined;
  /** The content of the node's `cib.xml`. */
  readonly cibFile: string;
  readonly cib: XmlElement;
  /** Whether the cluster has services that `crm setup rebuild` prepares. */
  readonly needsRebuild: boolean;
  /** Existing files that are replaced only with `--force`. */
  readonly conflicts: readonly string[];
  /** Files that are not in the backup but would take precedence over it. */
  readonly obsolete: readonly string[];
};

export const RESTORED_CIB_PATH = join(CLUSTER_STATE_PATH, 'cib.xml');

export async function planRestore(
  shell: CrmShell,
  source: RestoreSource,
): Promise<Result<RestorePlan, string>> {
  const backup = await readBackup(shell, source);
  if (!backup.ok) return fail(`cannot restore from ${source.file}: ${backup.fault}`);
  const { manifest, nodeFiles, cib } = backup.value;
  const node = selectNode(manifest, source.node);
  if (!node.ok) return node;
  const [filesFrom = ''] = node.value.hasFiles ? [node.value.name] : nodeFiles.keys();
  const entries = await readSavedEntries(nodeFiles.get(filesFrom) ?? Buffer.alloc(0));
  if (!entries.ok) return entries;
  const services = await planServices(shell, backup.value, filesFrom);
  if (!services.ok) return services;
  const cibFile = restoredCibFile(cib, manifest);
  if (!cibFile.ok) return fail(`cannot restore from ${source.file}: ${cibFile.fault}`);
  const existing = findExistingCluster(shell.options.root, entries.value, cibFile.value.cibFile);
  return ok({
    manifest,
    node: node.value,
    filesFrom,
    entries: entries.value,
    services: services.value,
    ...cibFile.value,
    ...existing,
  });
}

async function planServices(
  { options }: CrmShell,
  { serviceFiles }: Backup,
  node: string,
): Promise<Result<ServiceRestore | undefined, string>> {
  const archive = options.root === '/' ? serviceFiles?.get(node) : undefined;
  return archive === undefined ? ok(undefined) : planServiceRestore(archive);
}

async function readBackup(
  shell: CrmShell,
  { file, passphraseFile }: RestoreSource,
): Promise<Result<Backup, string>> {
  let bytes: Buffer;
  try {
    const stats = statSync(file);
    if (!stats.isFile()) return fail('it is not a regular file');
    if (stats.size > BACKUP_BYTES_MAX) return fail(BACKUP_TOO_LARGE);
    bytes = readFileSync(file);
  } catch (cause) {
    return fail(existsSync(file) ? errorMessage(cause) : 'the file does not exist');
  }
  if (!isEncryptedBackup(bytes)) return unpackBackup(bytes);
  const passphrase = await obtainPassphrase(shell, passphraseFile, false);
  if (!passphrase.ok) return passphrase;
  const archive = decryptBackup(bytes, passphrase.value);
  return archive.ok ? unpackBackup(archive.value) : archive;
}

function selectNode(
  { nodes }: BackupManifest,
  given: string | undefined,
): Result<SavedNode, string> {
  const names = nodes.map(({ name }) => name).join(', ');
  if (given !== undefined) {
    const named = nodes.find(({ name }) => sameNodeName(name, given));
    return named ? ok(named) : fail(`the backup has no node ${given}; its nodes are ${names}`);
  }
  const local = new Set(hostAddresses().map(({ address }) => address));
  const hostNames = [hostname(), hostname().replace(/\..*/, '')];
  const [only, ...more] = nodes.filter(
    ({ name, addresses }) =>
      hostNames.some((each) => sameNodeName(each, name)) ||
      addresses.some((each) => local.has(each)),
  );
  return only !== undefined && more.length === 0
    ? ok(only)
    : fail(
        `the name and addresses of this host do not identify one of the backup's nodes (${names}); use --node NAME`,
      );
}

/**
 * Returns the configuration in maintenance mode, with term 0. A node that has had quorum is in a later term, so a
 * restored node adopts the configuration of a survivor. All nodes that are restored from one archive get the same file.
 */
function restoredCibFile(
  xml: string,
  { nodes, createdAt }: BackupManifest,
): Result<Pick<RestorePlan, 'cibFile' | 'cib' | 'needsRebuild'>, string> {
  const cib = parseXml(xml);
  if (!cib.ok) return fail(`cib.xml is not valid XML: ${cib.fault.what}`);
  // The archive's records describe the data at the time of the backup.
  const paused = setCibClusterProperty(
    withoutCibDataRecords(cib.value),
    'maintenance-mode',
    'true',
  );
  const needsRebuild = nodes.length === 2 && setupsIn(paused).length > 0;
  const root = needsRebuild ? setCibClusterProperty(paused, RESTORED_PROPERTY, createdAt) : paused;
  return ok({ cibFile: encodeCibFile({ root, term: 0 }), cib: root, needsRebuild });
}

/** Files that already have the restored content are not conflicts, so an interrupted restore can be repeated. */
function findExistingCluster(
  root: string,
  entries: readonly SavedEntry[],
  cibFile: string,
): Pick<RestorePlan, 'conflicts' | 'obsolete'> {
  const exists = (path: string): boolean => existsSync(join(root, path));
  const saved = new Map(entries.map((entry) => [entry.path, entry]));
  const confAt = COROSYNC_CONF_PLACES.findIndex((path) => saved.has(path));
  const conf = saved.get(COROSYNC_CONF_PLACES[confAt] ?? '');
  const hasOtherState =
    exists(RESTORED_CIB_PATH) && readFileSync(join(root, RESTORED_CIB_PATH), 'utf8') !== cibFile;
  const obsolete = [
    ...(hasOtherState ? [CLUSTER_STATE_PATH] : []),
    ...COROSYNC_CONF_PLACES.slice(0, Math.max(confAt, 0)).filter(exists),
    ...[WATCHDOG_CONF_PATH].filter((path) => exists(path) && !saved.has(path)),
  ];
  // A file in a home directory, such as an SSH key, may have other users than the cluster.
  const replaced = entries
    .filter((entry) => entry === conf || /^(root|home)[/]/.test(entry.path))
    .filter((entry) => compareWithHost(root, entry) === 'replaced');
  return { obsolete, conflicts: [...replaced.map(({ path }) => path), ...obsolete] };
}

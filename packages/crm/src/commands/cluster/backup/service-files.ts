/** Saves and restores the listed files of the services, with their links and times. */
import { fail, isBelow, ok, type Result } from '@holdfast/base';
import type { ServiceFile } from '@holdfast/ipc';
import { type CrmShell, printShellInfo, printShellWarning } from '../../../core/shell.ts';
import { type ClusterHost, THIS_HOST } from '../../../host/cluster-hosts.ts';
import { findChanges, isTypeConflict } from '../../../host/files/changes.ts';
import { listFiles } from '../../../host/files/listing.ts';
import { directFileNode, memberFileNode } from '../../../host/files/operations.ts';
import {
  fileBackupDirectory,
  type FileChange,
  type FileListing,
} from '../../../host/files/requests.ts';
import { readFileScope } from '../../../host/files/scope.ts';
import { withUnpackedFiles } from './restore-files.ts';

export type ServiceRestore = {
  readonly archive: Buffer;
  /** The files and links. */
  readonly paths: readonly string[];
  readonly changes: readonly FileChange[];
};

/** The daemons can transfer this much, and the nodes of a pair together fit into an archive. */
const NODE_BYTES_MAX = 48 * 1024 * 1024;
const HEADER_BYTES = 2048;
/** A package installs its own units. */
const PACKAGED_UNIT = /^(\/usr)?\/lib\/systemd\//;

/** A restored node needs an empty data directory. */
const UNSAVED_KINDS: readonly ServiceFile['kind'][] = ['program', 'database'];

const LOCAL = directFileNode('this host', THIS_HOST);

export async function collectServiceFiles(
  shell: CrmShell,
  host: ClusterHost,
  files: readonly ServiceFile[],
): Promise<Result<Buffer, string>> {
  const node = memberFileNode(shell, host);
  const tops = [
    ...new Set(files.filter(({ kind }) => !UNSAVED_KINDS.includes(kind)).map(({ path }) => path)),
  ].filter((path) => !PACKAGED_UNIT.test(path));
  const scope = await readFileScope(shell, files);
  const listing = scope.ok ? await listFiles(node, tops, scope.value.mounts) : scope;
  if (!listing.ok) return listing;
  const { paths, omitted } = selectWithinLimit(listing.value.files, tops);
  for (const top of omitted)
    printShellWarning(
      shell,
      `${top} of ${host.name} is not included, because the files of the services exceed ${NODE_BYTES_MAX / 2 ** 20} MiB; back it up with the data`,
    );
  return node.request({ operation: 'pack', paths });
}

/** Leaves out the largest trees. */
function selectWithinLimit(
  listing: FileListing,
  tops: readonly string[],
): { readonly paths: readonly string[]; readonly omitted: readonly string[] } {
  const bytesOf = (paths: Iterable<string>): number =>
    [...paths].reduce((sum, path) => sum + HEADER_BYTES + (listing.get(path)?.sizeBytes ?? 0), 0);
  const trees = tops
    .map((top) => ({ top, paths: [...listing.keys()].filter((path) => isBelow(top, path)) }))
    .sort((a, b) => bytesOf(a.paths) - bytesOf(b.paths));
  let selected = new Set<string>();
  const omitted: string[] = [];
  for (const { top, paths } of trees) {
    const more = new Set([...selected, ...paths]);
    if (bytesOf(more) > NODE_BYTES_MAX) omitted.push(top);
    else selected = more;
  }
  return { paths: [...selected], omitted };
}

export async function planServiceRestore(archive: Buffer): Promise<Result<ServiceRestore, string>> {
  const saved = await withUnpackedFiles(
    archive,
    async (top): Promise<Result<FileListing, string>> => {
      const listing = await listFiles(LOCAL, [top]);
      if (!listing.ok) return listing;
      const files = [...listing.value.files].filter(([, { type }]) => type !== 'd');
      return ok(new Map(files.map(([path, file]) => [path.slice(top.length), file])));
    },
  );
  if (!saved.ok) return saved;
  const paths = [...saved.value.keys()].sort();
  const present = await listFiles(LOCAL, paths);
  if (!present.ok) return present;
  const changes = findChanges([saved.value, present.value.files]).filter(
    ({ here }) => here !== undefined,
  );
  return ok({ archive, paths, changes });
}

export async function restoreServiceFiles(
  shell: CrmShell,
  { archive, changes: all }: ServiceRestore,
): Promise<Result<unknown, string>> {
  for (const { path } of all.filter(isTypeConflict))
    printShellWarning(shell, `${path} is not restored, because it is a directory on this host`);
  const changes = all.filter((each) => !isTypeConflict(each));
  const backup = fileBackupDirectory(shell.io.now());
  const installed = await LOCAL.request({ operation: 'install', changes, backup }, archive);
  if (!installed.ok) return fail(`could not restore the files of the services: ${installed.fault}`);
  for (const { path } of changes.filter(({ there }) => there !== undefined))
    printShellInfo(shell, `${path} was moved to ${backup}${path}`);
  return installed;
}

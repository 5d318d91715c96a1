/** Finds the files of this node that contain addresses, and computes their new contents. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { environmentFiles, isMissingFileError, ok, type Result } from '@holdfast/base';
import { findPostgresFiles } from '@holdfast/base/postgres-files';
import type { CibFile, XmlElement } from '@holdfast/cib';
import { everyResourceElement, nvpairValues } from '@holdfast/crm-language';
import { webPaths } from '@holdfast/web-settings';
import type { CrmShell } from '../../../core/shell.ts';
import { type OwnCorosyncConf, readOwnCorosyncConf } from '../../../host/corosync-file.ts';
import { runHostProgram } from '../../../host/run-program.ts';
import { readHoldfastCib } from '../../../host/stored-cib.ts';
import type { AddressMapping } from './mapping.ts';
import { rewriteCib, rewriteFile, type Rewriter } from './rewrite.ts';

export type NodeChanges = Rewriter & {
  readonly own: OwnCorosyncConf;
  readonly cib: CibFile;
  readonly newCib: XmlElement;
  readonly files: ReadonlyMap<string, Buffer>;
  /** The current replication addresses in each of DRBD's files. */
  readonly endpoints: readonly (readonly string[])[];
};

export type AgentResource = {
  readonly id: string;
  readonly parameters: Readonly<Record<string, string>>;
};

export const POSTGRES_AGENTS = /^(postgres|pgsql|pgsqlms)$/;
export const VOLUME_AGENTS = /^(volume|drbd)$/;

export async function planNodeChanges(
  shell: CrmShell,
  mapping: AddressMapping,
): Promise<Result<NodeChanges, string>> {
  const { root } = shell.options;
  const own = await readOwnCorosyncConf(shell);
  if (!own.ok) return own;
  const cib = await readHoldfastCib(root);
  if (!cib.ok) return cib;
  const rewriter: Rewriter = { mapping, found: [] };
  const files = new Map<string, Buffer>();
  const drbd =
    resourcesOf(cib.value.root, VOLUME_AGENTS).length > 0 ? await listDrbdFiles(root) : [];
  for (const path of new Set([
    own.value.path,
    ...drbd,
    ...(await listFiles(root, cib.value.root)),
  ])) {
    const before = (await readBytesAsText(path)) ?? '';
    const after = rewriteFile(rewriter, path, before);
    if (after !== before) files.set(path, Buffer.from(after, 'latin1'));
  }
  const newCib = rewriteCib(rewriter, cib.value.root);
  const endpoints = drbd.map((path) =>
    rewriter.found.filter(({ setting }) => setting === path).map(({ current }) => current),
  );
  return ok({ ...rewriter, endpoints, own: own.value, cib: cib.value, newCib, files });
}

export function resourcesOf(cib: XmlElement, agents: RegExp): readonly AgentResource[] {
  return everyResourceElement(cib)
    .filter(
      ({ attributes }) => attributes['class'] === 'ocf' && agents.test(attributes['type'] ?? ''),
    )
    .map((each) => ({
      id: each.attributes['id'] ?? '',
      parameters: nvpairValues(each, 'instance_attributes'),
    }));
}

/** Latin-1 preserves the bytes of any encoding. Returns undefined if the file does not exist. */
export async function readBytesAsText(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'latin1');
  } catch (cause) {
    if (isMissingFileError(cause)) return undefined;
    throw cause;
  }
}

export async function listDirectory(path: string, pattern: RegExp): Promise<readonly string[]> {
  const names = await readdir(path).catch((): string[] => []);
  return names.filter((name) => pattern.test(name)).map((name) => join(path, name));
}

async function listFiles(root: string, cib: XmlElement): Promise<readonly string[]> {
  const { settings, heartbeat } = webPaths(root);
  const databases = await Promise.all(
    resourcesOf(cib, POSTGRES_AGENTS).map((each) => listPostgresFiles(root, each)),
  );
  return [
    ...['etc/hosts', ...environmentFiles('holdfast')].map((path) => join(root, path)),
    settings,
    heartbeat,
    ...databases.flat(),
  ];
}

async function listDrbdFiles(root: string): Promise<readonly string[]> {
  // Only a dry run accepts addresses that the host does not have.
  const dump =
    root === '/' ? (await runHostProgram('drbdadm', ['--dry-run', 'dump', 'all'])).stdout : '';
  return [
    join(root, 'etc/drbd.conf'),
    ...(await listDirectory(join(root, 'etc/drbd.d'), /\.(res|conf)$/)),
    ...(dump.match(/(?<=^# defined at )\/.*(?=:\d+$)/gm) ?? []),
  ];
}

async function listPostgresFiles(
  root: string,
  { parameters }: AgentResource,
): Promise<readonly string[]> {
  const { pgdata, config, config_file: file = config, user = 'postgres' } = parameters;
  if (pgdata === undefined) return [];
  const read = (path: string): Promise<string | undefined> => readBytesAsText(join(root, path));
  const { paths } = await findPostgresFiles(read, file ?? `${pgdata}/postgresql.conf`, pgdata);
  const home = (await runHostProgram('getent', ['passwd', user])).stdout.split(':')[5] ?? pgdata;
  return [...paths, `${pgdata}/postgresql.auto.conf`, `${home}/.pgpass`].map((path) =>
    join(root, path),
  );
}

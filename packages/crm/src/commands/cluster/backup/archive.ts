/**
 * The backup archive: a gzip-compressed tar file that contains `manifest.json`, `cib.xml`, and for each node
 * `nodes/NAME.tar` and, since 0.6.0, `services/NAME.tar`. An administrator can unpack it with tar alone.
 */
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { fail, isStringList, ok, parseJsonText, type Result } from '@holdfast/base';
import { decodeTextFile } from '@holdfast/base/encoding';
import { SMALL_FILE_BYTES_MAX } from '@holdfast/base/input-files';
import { CONF_NODES_MAX } from '@holdfast/corosync-conf';
import { runHostProgramWithInput } from '../../../host/run-program.ts';
import { BACKUP_BYTES_MAX, BACKUP_TOO_LARGE, listTarMembers, NOT_A_BACKUP } from './limits.ts';

export type BackupManifest = {
  readonly format: number;
  readonly cluster: string;
  /** The time of the backup in ISO 8601 format. */
  readonly createdAt: string;
  /** The nodes in corosync.conf. `hasFiles` is false for a node that was unreachable. */
  readonly nodes: readonly {
    readonly name: string;
    readonly addresses: readonly string[];
    readonly hasFiles: boolean;
  }[];
};

export type Backup = {
  readonly manifest: BackupManifest;
  readonly cib: string;
  /** A tar file for each node, with paths relative to the root directory. */
  readonly nodeFiles: ReadonlyMap<string, Buffer>;
  /** The same for the listed files of the services. */
  readonly serviceFiles?: ReadonlyMap<string, Buffer>;
};

export const BACKUP_FORMAT = 1;

function memberOfNode(name: string, directory = 'nodes'): string {
  return `${directory}/${encodeURIComponent(name)}.tar`;
}

export async function packBackup({
  manifest,
  cib,
  nodeFiles,
  serviceFiles = new Map(),
}: Backup): Promise<Result<Buffer, string>> {
  const members = new Map<string, Buffer>([
    ['manifest.json', Buffer.from(`${JSON.stringify(manifest, undefined, 2)}\n`)],
    ['cib.xml', Buffer.from(cib)],
    ...[...nodeFiles].map(([name, files]) => [memberOfNode(name), files] as const),
    ...[...serviceFiles].map(([name, files]) => [memberOfNode(name, 'services'), files] as const),
  ]);
  // The margin covers tar's headers and padding.
  const size = [...members.values()].reduce((sum, { length }) => sum + length, 1024 * 1024);
  if (size > BACKUP_BYTES_MAX)
    return fail(`${BACKUP_TOO_LARGE}; remove large files from /etc/holdfast`);
  for (const [name, files] of [...nodeFiles, ...serviceFiles]) {
    const listed = await listTarMembers(files);
    if (!listed.ok) return fail(`the files of ${name} could not be restored: ${listed.fault}`);
  }
  const directory = await mkdtemp(join(tmpdir(), 'holdfast-backup-'));
  try {
    for (const name of ['nodes', 'services']) await mkdir(join(directory, name));
    for (const [name, content] of members)
      await writeFile(join(directory, name), content, { mode: 0o600 });
    const words = ['-C', directory, '--owner=0', '--group=0', '-czf', '-', ...members.keys()];
    const { code, stdout, stderr } = await runHostProgramWithInput('tar', words, '');
    return code === 0 ? ok(stdout) : fail(`could not create the archive: ${stderr.trim()}`);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Reads an archive. It is decompressed completely first, which verifies its checksum. */
export async function unpackBackup(compressed: Buffer): Promise<Result<Backup, string>> {
  const tar = decompress(compressed);
  if (!tar.ok) return tar;
  const listed = await listTarMembers(tar.value);
  if (!listed.ok) return listed;
  // An archive that was edited and packed again may have "./" before each name.
  const prefix = listed.value.includes('./manifest.json') ? './' : '';
  const read = async (name: string): Promise<Buffer | undefined> => {
    const { code, stdout } = await runHostProgramWithInput(
      'tar',
      ['-xOf', '-', prefix + name],
      tar.value,
    );
    return code === 0 ? stdout : undefined;
  };
  const manifest = parseManifest(await read('manifest.json'));
  if (!manifest.ok) return manifest;
  const cibBytes = await read('cib.xml');
  if (cibBytes === undefined) return fail('cib.xml is missing');
  const cib = decodeTextFile(cibBytes);
  if (!cib.ok) return fail(`cib.xml: ${cib.fault}`);
  const [nodeFiles, serviceFiles] = [new Map<string, Buffer>(), new Map<string, Buffer>()];
  for (const { name } of manifest.value.nodes.filter(({ hasFiles }) => hasFiles)) {
    const files = await read(memberOfNode(name));
    if (files === undefined) return fail(`${memberOfNode(name)} is missing`);
    nodeFiles.set(name, files);
    const services = await read(memberOfNode(name, 'services'));
    if (services !== undefined) serviceFiles.set(name, services);
  }
  return ok({ manifest: manifest.value, cib: cib.value, nodeFiles, serviceFiles });
}

function decompress(compressed: Buffer): Result<Buffer, string> {
  if (compressed[0] !== 0x1f || compressed[1] !== 0x8b) return fail(NOT_A_BACKUP);
  try {
    return ok(gunzipSync(compressed, { maxOutputLength: BACKUP_BYTES_MAX }));
  } catch (cause) {
    return fail(cause instanceof RangeError ? BACKUP_TOO_LARGE : 'it is damaged or truncated');
  }
}

function parseManifest(bytes: Buffer | undefined): Result<BackupManifest, string> {
  if (bytes === undefined) return fail(NOT_A_BACKUP);
  if (bytes.length > SMALL_FILE_BYTES_MAX) return fail('manifest.json exceeds the limit of 1 MiB');
  const text = decodeTextFile(bytes);
  if (!text.ok) return fail(`manifest.json: ${text.fault}`);
  const parsed = parseJsonText(text.value);
  if (!parsed.ok) return fail(`manifest.json ${parsed.fault}`);
  const { format, cluster, createdAt, nodes } = fieldsOf(parsed.value);
  if (typeof format === 'number' && format > BACKUP_FORMAT)
    return fail(`it has format ${format}, which requires a newer version of Holdfast`);
  const isValid =
    format === BACKUP_FORMAT && isStringList([cluster, createdAt]) && isNodeList(nodes);
  return isValid ? ok(parsed.value as BackupManifest) : fail(NOT_A_BACKUP);
}

function isNodeList(value: unknown): boolean {
  if (!Array.isArray(value) || value.length > CONF_NODES_MAX) return false;
  const nodes = value.map(fieldsOf);
  const names = nodes.map(({ name }) => name);
  return (
    isStringList(names) &&
    new Set(names).size === names.length &&
    nodes.every(({ addresses }) => isStringList(addresses))
  );
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' ? { ...value } : {};
}

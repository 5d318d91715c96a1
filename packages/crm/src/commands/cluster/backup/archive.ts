/**
 * The backup archive: a gzip-compressed tar file that contains `manifest.json`, `cib.xml`, and one
 * `nodes/NAME.tar` with each node's files. An administrator can unpack it with tar alone.
 */
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { fail, ok, type Result } from '@holdfast/base';
import { runHostProgramWithInput } from '../../../host/run-program.ts';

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
};

export const BACKUP_FORMAT = 1;
/** The maximum size of an archive, both compressed and uncompressed. */
export const BACKUP_BYTES_MAX = 250 * 1024 * 1024;
export const BACKUP_TOO_LARGE = `the archive exceeds the limit of ${BACKUP_BYTES_MAX / 1024 / 1024} MiB`;

const NOT_A_BACKUP = 'it was not created by crm cluster backup';

function memberOfNode(name: string): string {
  return `nodes/${encodeURIComponent(name)}.tar`;
}

export async function packBackup({
  manifest,
  cib,
  nodeFiles,
}: Backup): Promise<Result<Buffer, string>> {
  const members = new Map<string, Buffer>([
    ['manifest.json', Buffer.from(`${JSON.stringify(manifest, undefined, 2)}\n`)],
    ['cib.xml', Buffer.from(cib)],
    ...[...nodeFiles].map(([name, files]) => [memberOfNode(name), files] as const),
  ]);
  // The margin covers tar's headers and padding.
  const size = [...members.values()].reduce((sum, { length }) => sum + length, 1024 * 1024);
  if (size > BACKUP_BYTES_MAX)
    return fail(`${BACKUP_TOO_LARGE}; remove large files from /etc/holdfast`);
  const directory = await mkdtemp(join(tmpdir(), 'holdfast-backup-'));
  try {
    await mkdir(join(directory, 'nodes'));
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
  const read = async (name: string): Promise<Buffer | undefined> => {
    const { code, stdout } = await runHostProgramWithInput('tar', ['-xOf', '-', name], tar.value);
    return code === 0 ? stdout : undefined;
  };
  const manifest = parseManifest((await read('manifest.json'))?.toString() ?? '');
  if (!manifest.ok) return manifest;
  const cib = await read('cib.xml');
  if (cib === undefined) return fail('cib.xml is missing');
  const nodeFiles = new Map<string, Buffer>();
  for (const { name } of manifest.value.nodes.filter(({ hasFiles }) => hasFiles)) {
    const files = await read(memberOfNode(name));
    if (files === undefined) return fail(`${memberOfNode(name)} is missing`);
    nodeFiles.set(name, files);
  }
  return ok({ manifest: manifest.value, cib: cib.toString(), nodeFiles });
}

function decompress(compressed: Buffer): Result<Buffer, string> {
  if (compressed[0] !== 0x1f || compressed[1] !== 0x8b) return fail(NOT_A_BACKUP);
  try {
    return ok(gunzipSync(compressed, { maxOutputLength: BACKUP_BYTES_MAX }));
  } catch (cause) {
    return fail(cause instanceof RangeError ? BACKUP_TOO_LARGE : 'it is damaged or truncated');
  }
}

function parseManifest(text: string): Result<BackupManifest, string> {
  try {
    const manifest = JSON.parse(text) as BackupManifest;
    if (manifest.format > BACKUP_FORMAT)
      return fail(`it has format ${manifest.format}, which requires a newer version of Holdfast`);
    const isValid =
      manifest.format === BACKUP_FORMAT &&
      manifest.nodes.every(
        ({ name, addresses }) => typeof name === 'string' && Array.isArray(addresses),
      );
    return isValid ? ok(manifest) : fail(NOT_A_BACKUP);
  } catch {
    return fail(NOT_A_BACKUP);
  }
}

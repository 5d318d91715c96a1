/**
 * Stores earlier configurations on this node's disk, one complete file for each version committed here. A version is
 * a hard link to the CIB file that was just written, so keeping it needs no extra write.
 */
import { link, mkdir, open, readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { hasErrorCode, note, type Note } from '@holdfast/base';
import {
  cibFileChecksum,
  compareCibVersions,
  parseCibVersion,
  parseXml,
  type XmlElement,
} from '@holdfast/cib';
import { fileExists } from './durable-files.ts';

const DIRECTORY = 'versions';

/** Number of newest versions to keep. Of the older ones, the last version of each day is kept. */
const NEWEST_KEPT = 100;
const DAYS_KEPT = 30;
const BYTES_MAX = 64 * 1024 * 1024;
/** Number of extra versions that may accumulate before the directory is pruned again. */
const SURPLUS_MAX = 20;

/**
 * Number of bytes to read to get the root tag, which is at the start of the file and is almost always shorter than
 * this.
 */
const HEAD_BYTES = 16_384;
const DIGEST_LENGTH = 8;
const ROOT_TAG = /<cib(\s[^>]*?)?\/?>/;

export type KeptCibVersion = {
  /**
   * The name that identifies the version: `13`, or `13@haone` if two partitions have each created a version 13. A
   * checksum prefix is appended if one node has created both.
   */
  readonly name: string;
  /** The root element without its children. */
  readonly root: XmlElement;
};

type VersionFile = {
  readonly file: string;
  readonly version: string;
  readonly node: string;
  /** The checksum prefix, or an empty string if the file has no checksum. */
  readonly digest: string;
};

export class CibVersions {
  readonly #folder: string;
  readonly #log: (told: Note) => void;
  /** Number of version files, or undefined if they have not been counted yet. */
  #count: number | undefined;
  /** Cached file sizes and times. Version files never change. */
  #known: ReadonlyMap<string, FileOnDisk> = new Map();
  #isRefused = false;
  #isFirstKept = false;

  constructor(stateFolder: string, log: (told: Note) => void) {
    this.#folder = join(stateFolder, DIRECTORY);
    this.#log = log;
  }

  /**
   * Adds the committed file at `path`, whose content is `text`, to the history. A failure does not cause the change to
   * be rejected, and is logged only once.
   */
  async keep(path: string, text: string): Promise<boolean> {
    const fault = await this.#link(path, text).then(() => undefined, String);
    if (fault !== undefined && !this.#isRefused)
      this.#log(
        note('warning', 'versions', `could not add this configuration to the history: ${fault}`),
      );
    this.#isRefused = fault !== undefined;
    return !this.#isRefused;
  }

  /** Adds the CIB left by the previous daemon, which may have kept no history or exited before adding this version. */
  async keepFirst(path: string): Promise<void> {
    if (this.#isFirstKept || !(await fileExists(path))) return;
    this.#isFirstKept = true;
    await this.keep(path, await readFile(path, 'utf8'));
  }

  async #link(path: string, text: string): Promise<void> {
    const root = readCibRootTag(text);
    if (root === undefined) throw new Error('the file has no <cib> element');
    // A node whose version 13 lost a conflict may later create another version 13.
    const digest = cibFileChecksum(text).slice(0, DIGEST_LENGTH);
    const target = join(this.#folder, `${fileNameOf(root)}~${digest}.xml`);
    try {
      // The link may already exist because the same version is rewritten when a term begins.
      await linkInPlace(path, target);
    } catch (cause) {
      if (!hasErrorCode(cause, 'ENOENT')) throw cause;
      await mkdir(this.#folder, { recursive: true, mode: 0o700 });
      await linkInPlace(path, target);
    }
    this.#count = this.#count === undefined ? Infinity : this.#count + 1;
    if (this.#count > NEWEST_KEPT + DAYS_KEPT + SURPLUS_MAX) await this.#dropSurplus();
  }

  /** Returns the stored versions, newest first. */
  async list(): Promise<readonly KeptCibVersion[]> {
    const files = await this.#files();
    const read = await Promise.all(
      files.map(async (each) => ({
        name: nameAmong(each, files),
        // Skip a version that was deleted in the meantime.
        root: await readCibRootOf(join(this.#folder, each.file)).catch(() => undefined),
      })),
    );
    return read.flatMap(({ name, root }) => (root === undefined ? [] : [{ name, root }]));
  }

  /** Returns the texts of all versions that match the name: more than one if the name is ambiguous. */
  async find(name: string): Promise<readonly { readonly name: string; readonly text: string }[]> {
    const files = await this.#files();
    const meant = files.filter((each) => isMeantBy(each, name));
    return Promise.all(
      meant.map(async (each) => ({
        name: nameAmong(each, files),
        text: await readFile(join(this.#folder, each.file), 'utf8'),
      })),
    );
  }

  /** Deletes all versions but the newest, to free space on a full disk. */
  async makeRoom(): Promise<void> {
    const [, ...older] = await this.#files();
    for (const { file } of older) await rm(join(this.#folder, file), { force: true });
    this.#count = undefined;
  }

  async #files(): Promise<readonly VersionFile[]> {
    const names = await readdir(this.#folder).catch(() => []);
    return names.flatMap(parseFileName).sort((a, b) => compareFiles(b, a));
  }

  async #dropSurplus(): Promise<void> {
    const files = await Promise.all(
      (await this.#files()).map(async ({ file }) => {
        const known = this.#known.get(file);
        if (known !== undefined) return known;
        const { size, mtimeMs } = await stat(join(this.#folder, file));
        return { file, bytes: size, writtenMs: mtimeMs };
      }),
    );
    this.#known = new Map(files.map((each) => [each.file, each]));
    const surplus = surplusCibVersions(files);
    await Promise.all(surplus.map((file) => rm(join(this.#folder, file), { force: true })));
    this.#count = files.length - surplus.length;
  }
}

/**
 * Creates a hard link, replacing any existing `target`. The function does not check for the target first, because it
 * rarely exists and the check would slow down every change.
 */
export async function linkInPlace(path: string, target: string): Promise<void> {
  try {
    await link(path, target);
  } catch (cause) {
    if (!hasErrorCode(cause, 'EEXIST')) throw cause;
    await rm(target, { force: true });
    await link(path, target);
  }
}

type FileOnDisk = { readonly file: string; readonly bytes: number; readonly writtenMs: number };

/**
 * Returns the files that exceed the count or total size limit. `files` must be sorted newest first; the newest is
 * always kept.
 */
export function surplusCibVersions(files: readonly FileOnDisk[]): readonly string[] {
  const days = new Set<string>();
  let bytes = 0;
  return files
    .filter((each, index) => {
      const day = new Date(each.writtenMs).toISOString().slice(0, 10);
      const isLastOfDay = !days.has(day) && days.size < DAYS_KEPT;
      days.add(day);
      const isKept = index < NEWEST_KEPT || isLastOfDay;
      if (isKept) bytes += each.bytes;
      return !isKept || (bytes > BYTES_MAX && index > 0);
    })
    .map(({ file }) => file);
}

/** Returns a name such as `0.13@haone`: the version and the node that created it. */
function fileNameOf({ attributes }: XmlElement): string {
  const { admin_epoch: admin = '0', epoch = '0', 'update-origin': node = '' } = attributes;
  return `${admin}.${epoch}@${encodeURIComponent(node)}`;
}

/** Returns the `fileNameOf` name for the text of a CIB file that the daemon wrote. */
export function cibVersionFileName(text: string): string {
  const root = readCibRootTag(text);
  return root === undefined ? '' : fileNameOf(root);
}

function parseFileName(file: string): readonly VersionFile[] {
  const [, version, node, digest] = /^(\d+\.\d+)@(.*)~(\w*)\.xml$/.exec(file) ?? [];
  if (version === undefined || node === undefined || digest === undefined) return [];
  return [{ file, version, node: decodeURIComponent(node), digest }];
}

function compareFiles(a: VersionFile, b: VersionFile): number {
  const [one, other] = [parseCibVersion(a.version), parseCibVersion(b.version)];
  if (!one.ok || !other.ok) return 0;
  return compareCibVersions(one.value, other.value) || (a.file < b.file ? -1 : 1);
}

/** Returns the shortest name that identifies this file uniquely. */
function nameAmong(file: VersionFile, files: readonly VersionFile[]): string {
  const { version, node, digest } = file;
  const epoch = version.replace(/^\d+\./, '');
  const names = [epoch, version, `${epoch}@${node}`, `${version}@${node}`];
  const isOnly = (name: string): boolean =>
    files.filter((each) => isMeantBy(each, name)).length === 1;
  return names.find(isOnly) ?? `${epoch}@${node}~${digest}`;
}

/** Matches `13`, `0.13` and `0.13.0`, each optionally followed by `@haone` or `@haone~1f2e3d4c`. */
function isMeantBy({ version, node, digest }: VersionFile, name: string): boolean {
  const [, number = '', where] = /^([\d.]+)(?:@(.*))?$/.exec(name) ?? [];
  const isNumber = number.includes('.')
    ? `${number}.`.startsWith(`${version}.`)
    : version.endsWith(`.${number}`);
  return isNumber && (where === undefined || where === node || where === `${node}~${digest}`);
}

/**
 * Reads the root tag of a file. While a change awaits confirmation, the tag holds the rollback data and may be as
 * long as the rest of the file.
 */
async function readCibRootOf(path: string): Promise<XmlElement | undefined> {
  const file = await open(path, 'r');
  try {
    for (let bytes = HEAD_BYTES; ; bytes *= 8) {
      const { buffer, bytesRead } = await file.read(Buffer.alloc(bytes), 0, bytes, 0);
      const root = readCibRootTag(buffer.toString('utf8', 0, bytesRead));
      if (root !== undefined || bytesRead < bytes) return root;
    }
  } finally {
    await file.close();
  }
}

/** Parses only the `<cib>` start tag. In files that the daemon writes, attribute values never contain `>`. */
function readCibRootTag(text: string): XmlElement | undefined {
  const [, attributes] = ROOT_TAG.exec(text) ?? [];
  if (attributes === undefined) return undefined;
  const parsed = parseXml(`<cib${attributes}/>`);
  return parsed.ok ? parsed.value : undefined;
}

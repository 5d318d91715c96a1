/**
 * Earlier configurations on this node's disk, whole: one file for each that was in force here. A version is
 * a hard link to the CIB that was just written, so that keeping it costs no write.
 */
import { existsSync, linkSync, mkdirSync, rmSync } from 'node:fs';
import { open, readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type Note, note } from '@holdfast/base';
import {
  cibFileChecksum,
  compareCibVersions,
  parseCibVersion,
  parseXml,
  type XmlElement,
} from '@holdfast/cib';
import { hasFileErrorCode } from './flushed-files.ts';

const FOLDER = 'versions';

/** The newest that are kept in any case; before them, the last of each day. */
const NEWEST_KEPT = 100;
const DAYS_KEPT = 30;
const BYTES_MAX = 64 * 1024 * 1024;
/** So many more may gather before the folder is looked at again. */
const SURPLUS_MAX = 20;

/** The root's tag is at the start, and nearly always shorter. */
const HEAD_BYTES = 16_384;
const DIGEST_LENGTH = 8;
const ROOT_TAG = /<cib(\s[^>]*?)?\/?>/;

export type KeptCibVersion = {
  /**
   * What it is asked for by: `13`, or `13@haone` where two nodes apart have made a 13; with the beginning of its
   * checksum where one node has made two.
   */
  readonly name: string;
  /** The root element without what is in it. */
  readonly root: XmlElement;
};

type VersionFile = {
  readonly file: string;
  readonly version: string;
  readonly node: string;
  /** The beginning of the checksum; empty where the file has none. */
  readonly digest: string;
};

export class CibVersions {
  readonly #folder: string;
  readonly #log: (told: Note) => void;
  /** Files that are there; undefined: not counted yet. */
  #count: number | undefined;
  /** Those that were looked at: none is ever changed. */
  #known: ReadonlyMap<string, FileOnDisk> = new Map();
  #isRefused = false;
  #isFirstKept = false;

  constructor(stateFolder: string, log: (told: Note) => void) {
    this.#folder = join(stateFolder, FOLDER);
    this.#log = log;
  }

  /**
   * `path` is the file in force, `text` what it says. A version that cannot be kept is no reason to refuse
   * a change: it is told once.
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

  /** What the last daemon has left: it may have kept no versions, or have ended before it had kept this one. */
  async keepFirst(path: string): Promise<void> {
    if (this.#isFirstKept || !existsSync(path)) return;
    this.#isFirstKept = true;
    await this.keep(path, await readFile(path, 'utf8'));
  }

  async #link(path: string, text: string): Promise<void> {
    const root = readCibRootTag(text);
    if (root === undefined) throw new Error('the file has no <cib> element');
    // A node whose 13 has lost against others' may make another 13.
    const digest = cibFileChecksum(text).slice(0, DIGEST_LENGTH);
    const target = join(this.#folder, `${fileNameOf(root)}~${digest}.xml`);
    try {
      // The same version is written again when a term begins.
      linkInPlace(path, target);
    } catch (cause) {
      if (!hasFileErrorCode(cause, 'ENOENT')) throw cause;
      mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
      linkInPlace(path, target);
    }
    this.#count = this.#count === undefined ? Infinity : this.#count + 1;
    if (this.#count > NEWEST_KEPT + DAYS_KEPT + SURPLUS_MAX) await this.#dropSurplus();
  }

  /** The newest first. */
  async list(): Promise<readonly KeptCibVersion[]> {
    const files = await this.#files();
    const read = await Promise.all(
      files.map(async (each) => ({
        name: nameAmong(each, files),
        // One that was dropped meanwhile is none.
        root: await readCibRootOf(join(this.#folder, each.file)).catch(() => undefined),
      })),
    );
    return read.flatMap(({ name, root }) => (root === undefined ? [] : [{ name, root }]));
  }

  /** The texts of all versions that a name stands for: more than one where it says too little. */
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

  /** A full disk needs its room for what comes next: all but the newest go. */
  async makeRoom(): Promise<void> {
    const [, ...older] = await this.#files();
    for (const { file } of older) rmSync(join(this.#folder, file), { force: true });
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

/** A hard link, in the place of what has that name. Mostly nothing has: to look first would cost each change. */
export function linkInPlace(path: string, target: string): void {
  try {
    linkSync(path, target);
  } catch (cause) {
    if (!hasFileErrorCode(cause, 'EEXIST')) throw cause;
    rmSync(target, { force: true });
    linkSync(path, target);
  }
}

type FileOnDisk = { readonly file: string; readonly bytes: number; readonly writtenMs: number };

/** Which of these, the newest first, are too many or too large together. The newest always stays. */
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

/** `0.13@haone`: the number, and the node where it was made. */
function fileNameOf({ attributes }: XmlElement): string {
  const { admin_epoch: admin = '0', epoch = '0', 'update-origin': node = '' } = attributes;
  return `${admin}.${epoch}@${encodeURIComponent(node)}`;
}

/** The same of a file that the daemon has written. */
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

/** The shortest name that means only this one. */
function nameAmong(file: VersionFile, files: readonly VersionFile[]): string {
  const { version, node, digest } = file;
  const epoch = version.replace(/^\d+\./, '');
  const names = [epoch, version, `${epoch}@${node}`, `${version}@${node}`];
  const isOnly = (name: string): boolean =>
    files.filter((each) => isMeantBy(each, name)).length === 1;
  return names.find(isOnly) ?? `${epoch}@${node}~${digest}`;
}

/** `13`, `0.13`, `0.13.0`, each with `@haone` or `@haone~1f2e3d4c` behind it or without. */
function isMeantBy({ version, node, digest }: VersionFile, name: string): boolean {
  const [, number = '', where] = /^([\d.]+)(?:@(.*))?$/.exec(name) ?? [];
  const isNumber = number.includes('.')
    ? `${number}.`.startsWith(`${version}.`)
    : version.endsWith(`.${number}`);
  return isNumber && (where === undefined || where === node || where === `${node}~${digest}`);
}

/** While a change waits for a confirmation, the tag has the way back in it, and may be as long as the rest. */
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

/** The element `<cib>` alone. In what the daemon writes, no value of an attribute has a `>`. */
function readCibRootTag(text: string): XmlElement | undefined {
  const [, attributes] = ROOT_TAG.exec(text) ?? [];
  if (attributes === undefined) return undefined;
  const parsed = parseXml(`<cib${attributes}/>`);
  return parsed.ok ? parsed.value : undefined;
}

/**
 * Manages the configuration files in the state directory.
 *
 * A prepared change is flushed to a file next to the committed CIB, and at startup the daemon loads the newest file.
 * Therefore no client has to wait for the rename to `cib.xml`, which may even be deferred to a later change. For the
 * same reason, a rejected change must be removed from disk (`docs/internals/decisions/0008`).
 */
import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { flushDirectory, flushDirectorySync, replaceFile } from '@holdfast/base/replace-file';
import { type CibFile, decodeCibFile, isNewerCibFile, PREPARED_CIB_FILES } from '@holdfast/cib';
import { linkInPlace } from './cib-versions.ts';
import { fileExists, overwriteFlushed, writeFlushed, writeNamedFlushed } from './durable-files.ts';

export const CIB_FILE = 'cib.xml';
export const LAST_GOOD_CIB_FILE = 'cib.last.xml';

/** A file that the daemon ignores at startup. */
const UNDECIDED_CIB_FILE = 'cib.prepared.xml';

type PreparedFile = { readonly path: string; readonly text: string };

type OnCibStored = (path: string, text: string) => Promise<unknown>;

export class CibFiles {
  readonly #folder: string;
  readonly #onStored: OnCibStored;
  /** The prepared file that has not yet been committed or removed. */
  #prepared: PreparedFile | undefined;
  /** The committed file that has not been renamed to `cib.xml` yet. */
  #committed: PreparedFile | undefined;
  /** An earlier committed file that was never renamed. The next change overwrites it. */
  #superseded: PreparedFile | undefined;
  /** Set while a rename is outstanding. No new change is written until the rename succeeds. */
  #isCheckpointDue = false;
  #turn: 0 | 1 = 0;
  #stored: string | undefined;

  /** `onStored` is called with the path and the text of `cib.xml` whenever that file has been replaced. */
  constructor(directory: string, onStored: OnCibStored = () => Promise.resolve()) {
    this.#folder = directory;
    this.#onStored = onStored;
  }

  /** The content of `cib.xml`, or undefined until this daemon has written it. */
  get stored(): string | undefined {
    return this.#stored;
  }

  /** True if `cib.xml` was deleted externally. Without that file, a restarted daemon would not know the term. */
  async isMissing(): Promise<boolean> {
    return this.#stored !== undefined && !(await fileExists(join(this.#folder, CIB_FILE)));
  }

  /**
   * Writes a change next to the committed CIB. If `isKept` is set, a restarted daemon loads the file if it is newer.
   */
  async prepare(text: string, isKept = true): Promise<void> {
    await this.discard();
    if (this.#isCheckpointDue) await this.checkpoint();
    const name = isKept ? PREPARED_CIB_FILES[this.#turn] : UNDECIDED_CIB_FILE;
    const path = join(this.#folder, name);
    const isReused = this.#superseded?.path === path;
    if (isReused) this.#superseded = undefined;
    try {
      if (isReused && (await fileExists(path))) await overwriteFlushed(path, text);
      else await writeNamedFlushed(this.#folder, name, text);
    } catch (cause) {
      // The file may exist even though the write failed. It is removed like any rejected change.
      if (isReused || (await fileExists(path))) this.#prepared = { path, text };
      throw cause;
    }
    this.#prepared = { path, text };
  }

  /** Marks the prepared file as committed. This needs no disk I/O; `checkpoint` renames the file later. */
  commit(): void {
    if (this.#prepared === undefined) throw new Error('the prepared configuration is missing');
    this.#superseded = this.#committed;
    this.#committed = this.#prepared;
    this.#prepared = undefined;
    this.#turn = this.#turn === 0 ? 1 : 0;
  }

  /** Renames the last committed file to `cib.xml`, unless that has already been done. */
  async checkpoint(): Promise<void> {
    if (this.#committed === undefined) return;
    this.#isCheckpointDue = true;
    const { path, text } = this.#committed;
    // The file was deleted externally.
    if (!(await fileExists(path))) await replaceFile(path, text, { mode: 0o600 });
    if (this.#superseded !== undefined) await this.#remove(this.#superseded);
    this.#superseded = undefined;
    await this.#putInForce(path, text);
    this.#committed = undefined;
    this.#isCheckpointDue = false;
  }

  /** Removes the prepared file. No new change is written until the removal succeeds. */
  async discard(): Promise<void> {
    if (this.#prepared !== undefined) await this.#remove(this.#prepared);
    this.#prepared = undefined;
  }

  /**
   * Stores a configuration immediately. Any prepared file is removed first, so that a restarted daemon does not find
   * it.
   */
  async store(text: string): Promise<void> {
    await this.discard();
    await this.checkpoint();
    await this.#replace(text);
  }

  /** Rewrites `cib.xml` after it was deleted externally. */
  async repair(): Promise<void> {
    if (this.#stored !== undefined) await this.#replace(this.#stored);
  }

  async #replace(text: string): Promise<void> {
    const path = join(this.#folder, `${CIB_FILE}.new`);
    await writeFlushed(path, text);
    await this.#putInForce(path, text);
    await flushDirectory(this.#folder);
  }

  async #remove({ path }: PreparedFile): Promise<void> {
    await rm(path, { force: true });
    await flushDirectory(this.#folder);
  }

  /** Keeps the current `cib.xml` as the last good CIB, and renames the new file to `cib.xml`. */
  async #putInForce(path: string, text: string): Promise<void> {
    const current = join(this.#folder, CIB_FILE);
    if (await fileExists(current)) {
      const last = join(this.#folder, LAST_GOOD_CIB_FILE);
      await linkInPlace(current, `${last}.new`);
      await rename(`${last}.new`, last);
    }
    await rename(path, current);
    this.#stored = text;
    await this.#onStored(current, text);
  }
}

/**
 * Returns the CIB to start with: `inForce`, or a newer prepared one. All members may have stored the prepared CIB,
 * and a client may have been told that it was committed.
 */
export function takePreparedCib(folder: string, inForce: CibFile): CibFile {
  let newest = inForce;
  for (const name of PREPARED_CIB_FILES) {
    const path = join(folder, name);
    if (!existsSync(path)) continue;
    const read = decodeCibFile(readFileSync(path, 'utf8'));
    // An incomplete file was never flushed, so nothing depends on it.
    if (read.ok && isNewerCibFile(read.value, newest)) {
      renameSync(path, join(folder, CIB_FILE));
      newest = read.value;
    } else rmSync(path);
    flushDirectorySync(folder);
  }
  return newest;
}

/**
 * The files of the configuration in the state folder. What is prepared is flushed beside the CIB in force, and a
 * daemon that starts takes the newest: so nobody waits for the rename over `cib.xml`, which may even be left to a
 * later change, and what was refused is removed from the disk (`docs/decisions/0008`).
 */
import {
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { type CibFile, decodeCibFile, isNewerCibFile, PREPARED_CIB_FILES } from '@holdfast/cib';
import { linkInPlace } from './cib-versions.ts';
import {
  flushFolder,
  overwriteFlushed,
  replaceFile,
  writeFlushed,
  writeNamedFlushed,
} from './flushed-files.ts';

export const DAEMON_CIB_FILE = 'cib.xml';
export const DAEMON_LAST_GOOD_CIB_FILE = 'cib.last.xml';

/** Where a daemon that starts does not look. */
const UNDECIDED_CIB_FILE = 'cib.prepared.xml';

type PreparedFile = { readonly path: string; readonly text: string };

type OnCibStored = (path: string, text: string) => Promise<unknown>;

export class CibFiles {
  readonly #folder: string;
  readonly #onStored: OnCibStored;
  /** Neither committed nor removed yet. */
  #prepared: PreparedFile | undefined;
  /** In force, and still under the name that it was prepared with. */
  #committed: PreparedFile | undefined;
  /** Committed before that one and never renamed: the next change overwrites it. */
  #superseded: PreparedFile | undefined;
  /** While the disk refuses the rename, nothing new is written beside it. */
  #isCheckpointDue = false;
  #turn: 0 | 1 = 0;
  #stored: string | undefined;

  /** `onStored`: `cib.xml`, at that path, has this text now. */
  constructor(folder: string, onStored: OnCibStored = () => Promise.resolve()) {
    this.#folder = folder;
    this.#onStored = onStored;
  }

  /** What `cib.xml` holds, once this daemon has written it. */
  get stored(): string | undefined {
    return this.#stored;
  }

  /** Somebody has removed `cib.xml`: without it a daemon that starts would not know the term. */
  get isMissing(): boolean {
    return this.#stored !== undefined && !existsSync(join(this.#folder, DAEMON_CIB_FILE));
  }

  /** Beside the one in force. `isKept`: a daemon that starts takes it, if it is newer. */
  async prepare(text: string, isKept = true): Promise<void> {
    await this.discard();
    if (this.#isCheckpointDue) await this.checkpoint();
    const name = isKept ? PREPARED_CIB_FILES[this.#turn] : UNDECIDED_CIB_FILE;
    const path = join(this.#folder, name);
    const isReused = this.#superseded?.path === path;
    if (isReused) this.#superseded = undefined;
    try {
      if (isReused && existsSync(path)) await overwriteFlushed(path, text);
      else await writeNamedFlushed(this.#folder, name, text);
    } catch (cause) {
      // What the disk refused may be there all the same, and is removed like all that is refused.
      if (isReused || existsSync(path)) this.#prepared = { path, text };
      throw cause;
    }
    this.#prepared = { path, text };
  }

  /** What was prepared is in force. The disk has nothing to do for that: `checkpoint` gives it its name. */
  commit(): void {
    if (this.#prepared === undefined) throw new Error('the prepared configuration is missing');
    this.#superseded = this.#committed;
    this.#committed = this.#prepared;
    this.#prepared = undefined;
    this.#turn = this.#turn === 0 ? 1 : 0;
  }

  /** Renames what was committed last over `cib.xml`, unless that is done. */
  async checkpoint(): Promise<void> {
    if (this.#committed === undefined) return;
    this.#isCheckpointDue = true;
    const { path, text } = this.#committed;
    // Somebody has removed it.
    if (!existsSync(path)) await replaceFile(this.#folder, basename(path), text);
    if (this.#superseded !== undefined) await this.#remove(this.#superseded);
    this.#superseded = undefined;
    await this.#putInForce(path, text);
    this.#committed = undefined;
    this.#isCheckpointDue = false;
  }

  /** While the disk refuses that, nothing new is written beside it. */
  async discard(): Promise<void> {
    if (this.#prepared !== undefined) await this.#remove(this.#prepared);
    this.#prepared = undefined;
  }

  /** In force at once, whatever was prepared: the next daemon must not find that beside it. */
  async store(text: string): Promise<void> {
    await this.discard();
    await this.checkpoint();
    await this.#replace(text);
  }

  /** Writes what is in force again, where somebody has removed it. */
  async repair(): Promise<void> {
    if (this.#stored !== undefined) await this.#replace(this.#stored);
  }

  async #replace(text: string): Promise<void> {
    const path = join(this.#folder, `${DAEMON_CIB_FILE}.new`);
    await writeFlushed(path, text);
    await this.#putInForce(path, text);
    await flushFolder(this.#folder);
  }

  async #remove({ path }: PreparedFile): Promise<void> {
    await rm(path, { force: true });
    await flushFolder(this.#folder);
  }

  /** The CIB so far becomes the last good one; the new one takes its name. */
  async #putInForce(path: string, text: string): Promise<void> {
    const current = join(this.#folder, DAEMON_CIB_FILE);
    if (existsSync(current)) {
      const last = join(this.#folder, DAEMON_LAST_GOOD_CIB_FILE);
      linkInPlace(current, `${last}.new`);
      await rename(`${last}.new`, last);
    }
    await rename(path, current);
    this.#stored = text;
    await this.#onStored(current, text);
  }
}

/**
 * What counts for a daemon that starts: `inForce`, or what was prepared after it. All members may have had that
 * on their disks, and somebody may have been told so.
 */
export function takePreparedCib(folder: string, inForce: CibFile): CibFile {
  let newest = inForce;
  for (const name of PREPARED_CIB_FILES) {
    const path = join(folder, name);
    if (!existsSync(path)) continue;
    const read = decodeCibFile(readFileSync(path, 'utf8'));
    // One that is not whole was not flushed, and nobody has counted on it.
    if (read.ok && isNewerCibFile(read.value, newest)) {
      renameSync(path, join(folder, DAEMON_CIB_FILE));
      newest = read.value;
    } else rmSync(path);
    const directory = openSync(folder, 'r');
    fsyncSync(directory);
    closeSync(directory);
  }
  return newest;
}

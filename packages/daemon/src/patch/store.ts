/**
 * Keeps the records of changes equal on both daemons while they contain a patch.
 *
 * Only a quorate node advances the patch, and it acts on a state only once its peer has it or is absent. The copies can
 * therefore differ by just one write that a crash has kept from the peer. A write without the peer skips serial
 * numbers, so that it prevails over that one. A discard skips more, so that it prevails over both.
 */
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { replaceFile } from '@holdfast/base/replace-file';
import {
  CHANGE_RECORDS_PATH,
  type ChangeRecords,
  findPatchRecord,
  NO_CHANGE_RECORDS,
  patchProgress,
} from '@holdfast/crm-status';
import type { PatchState } from '@holdfast/ipc';
import { readLocalChanges } from '../members/change-files.ts';

export const SERIAL_STEP = { shared: 1, alone: 10, discard: 1000 } as const;

export class PatchStore {
  readonly #root: string;
  readonly #warn: (cause: unknown) => void;
  /** A patch may fill the disk, and must still be able to report that. */
  #unwritten = NO_CHANGE_RECORDS;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(root: string, warn: (cause: unknown) => void) {
    this.#root = root;
    this.#warn = warn;
  }

  async read(): Promise<ChangeRecords> {
    const stored = await readLocalChanges(this.#root);
    return this.#unwritten.serial > stored.serial ? this.#unwritten : stored;
  }

  /** Stores the other node's copy if it is newer, and returns the copy that counts. */
  adopt(other: ChangeRecords): Promise<ChangeRecords> {
    return this.#change((own) => (isNewer(other, own) ? other : own));
  }

  /** Replaces or removes the patch, unless the records have changed since `base`. Returns false if they have. */
  async save(base: ChangeRecords, patch: PatchState | undefined, step: number): Promise<boolean> {
    const next = { ...withPatch(base, patch), serial: base.serial + step };
    return (await this.#change((own) => (own.serial === base.serial ? next : own))) === next;
  }

  #change(edit: (own: ChangeRecords) => ChangeRecords): Promise<ChangeRecords> {
    const changed = this.#queue.then(async () => {
      const own = await this.read();
      const next = edit(own);
      if (next !== own) await this.#write(next);
      return next;
    });
    this.#queue = changed;
    return changed;
  }

  async #write(records: ChangeRecords): Promise<void> {
    const path = join(this.#root, CHANGE_RECORDS_PATH);
    try {
      await mkdir(dirname(path), { recursive: true });
      await replaceFile(path, JSON.stringify(records), { mode: 0o600 });
      this.#unwritten = NO_CHANGE_RECORDS;
    } catch (cause) {
      this.#unwritten = records;
      this.#warn(cause);
    }
  }
}

function isNewer(one: ChangeRecords, other: ChangeRecords): boolean {
  return one.serial === other.serial
    ? JSON.stringify(one.records) > JSON.stringify(other.records)
    : one.serial > other.serial;
}

function withPatch(base: ChangeRecords, patch: PatchState | undefined): ChangeRecords {
  const record = findPatchRecord(base);
  const others = base.records.filter((each) => each !== record);
  if (patch === undefined || record === undefined || patch.phase === 'done')
    return { ...base, records: others, lastPatch: patch };
  return { ...base, records: [...others, { ...record, ...patchProgress(patch) }] };
}

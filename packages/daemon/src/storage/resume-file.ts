/** Stores the record that lets one node of a pair resume alone. An outdated one would let it serve stale data. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { flushDirectory, replaceFile } from '@holdfast/base/replace-file';
import type { ResumeRecord, StoredResumeRecord } from '@holdfast/controller';
import { boundRecordText, readBoundRecord, storedIncarnation } from './bound-record.ts';
import { DiskQueue } from './disk-queue.ts';

export class ResumeFile {
  readonly #directory: string;
  readonly #path: string;
  readonly #queue = new DiskQueue(() => undefined);
  #wanted: ResumeRecord | null = null;
  /** False only if the disk is known to have no record with `isLast`. */
  #mayClaimLast = false;

  constructor(directory: string) {
    this.#directory = directory;
    this.#path = join(directory, 'resume.json');
  }

  /**
   * Reads the record and passes it on to the incarnation that is about to begin, which is at least `clockIncarnation`.
   * A void record is deleted.
   * `isStateWhole` is false if the configuration was damaged.
   */
  async takeOver(clockIncarnation: number, isStateWhole: boolean): Promise<StoredResumeRecord> {
    const incarnation = await storedIncarnation(this.#directory);
    const record = isStateWhole
      ? await readBoundRecord<ResumeRecord>(this.#path, incarnation)
      : 'void';
    if (record === 'void' || record === undefined) await this.#remove();
    else {
      this.#wanted = record;
      await this.#write(record, [incarnation, Math.max(incarnation + 1, clockIncarnation)]);
    }
    return record;
  }

  /** Writes the record, or deletes the file if it is null. Resolves with the error, or with undefined on success. */
  async store(record: ResumeRecord | null): Promise<string | undefined> {
    this.#wanted = record;
    const run = async (): Promise<void> =>
      record === null
        ? this.#remove()
        : this.#write(record, [await storedIncarnation(this.#directory)]);
    const result = this.#queue.add({ run, onEnd: () => undefined });
    // A disk that failed before the claim was written must not keep the peer from joining.
    return record === null && !this.#mayClaimLast ? undefined : result;
  }

  /** Resolves when the pending writes have been attempted. */
  async close(): Promise<void> {
    await this.#queue.add({ run: () => Promise.resolve(), onEnd: () => undefined });
  }

  #write(record: ResumeRecord, incarnations: readonly number[]): Promise<void> {
    return replaceFile(this.#path, boundRecordText({ record, incarnations }), {
      mode: 0o600,
      beforeRename: () => {
        if (this.#wanted !== record) throw new Error('the record has been superseded');
        this.#mayClaimLast ||= record.isLast;
      },
    });
  }

  async #remove(): Promise<void> {
    await rm(this.#path, { force: true });
    await flushDirectory(this.#directory);
    this.#mayClaimLast = false;
  }
}

/**
 * Rolls back an interrupted copy of files before a resource starts.
 *
 * A power loss or a kill during the switch may leave a new key with an old certificate. The node that takes over has no
 * peer to compare files with, so it looks for the journal itself. A start is delayed, but never refused, because the
 * copy may not concern that resource.
 */
import { lstat } from 'node:fs/promises';
import { join } from 'node:path';
import { copyJournalIn, errorMessage, fail, FILE_BACKUPS, note } from '@holdfast/base';
import { within } from '@holdfast/base/time-limit';
import type { Operation } from '@holdfast/executor';
import { runFileCommand } from './file-command.ts';
import type { DaemonLog } from '../process/log.ts';

/** A stalled disk must not delay the starts for long. */
const LOOKUP_MS_MAX = 5000;
/** The executor postpones an operation for at most 45 s. */
const WAIT_MS_MAX = 40_000;
const POSTPONE_EVERY_MS = 1000;

export class UnfinishedCopy {
  readonly #root: string;
  readonly #log: DaemonLog['write'];
  /** Stays set while a lookup or a rollback is overdue, so that later starts neither repeat it nor wait for it. */
  #waiting: Promise<undefined> | undefined;

  constructor(root: string, log: DaemonLog['write']) {
    this.#root = root;
    this.#log = log;
  }

  /** Returns undefined if the operation can run at once. `postpone` keeps the wait from counting against its timeout. */
  prepare({ task, agent }: Operation, postpone: () => void): Promise<undefined> | undefined {
    if (!['start', 'migrate_from'].includes(task) || agent.class === 'stonith') return undefined;
    const timer = setInterval(postpone, POSTPONE_EVERY_MS).unref();
    return this.rollBack().finally(() => {
      clearInterval(timer);
    });
  }

  /** Costs one lookup if there is no journal. Never rejects. */
  rollBack(): Promise<undefined> {
    return (this.#waiting ??= this.#begin());
  }

  async #begin(): Promise<undefined> {
    const journal = copyJournalIn(join(this.#root, FILE_BACKUPS));
    const lookup = lstat(journal).then(
      () => true,
      () => false,
    );
    const work = lookup.then(async (exists) => {
      if (exists) await this.#runCommand();
      this.#waiting = undefined;
      return true;
    });
    const exists = await within(lookup, LOOKUP_MS_MAX);
    if (exists === undefined) {
      const text = `could not look for an interrupted copy of files, because the disk of ${journal} does not respond`;
      this.#log(note('warning', 'copy-not-rolled-back', text));
    } else if (exists && (await within(work, WAIT_MS_MAX)) === undefined)
      this.#logFailure(`it has not finished within ${WAIT_MS_MAX / 1000} s`);
    return undefined;
  }

  async #runCommand(): Promise<void> {
    const result = await runFileCommand(this.#root, '--roll-back').catch((cause: unknown) =>
      fail(errorMessage(cause)),
    );
    if (!result.ok) this.#logFailure(result.fault);
    else if (result.value !== '') this.#log(note('warning', 'copy-rolled-back', result.value));
  }

  #logFailure(reason: string): void {
    const text = `resources start without the rollback of an interrupted copy of files: ${reason}`;
    this.#log(note('error', 'copy-not-rolled-back', text));
  }
}

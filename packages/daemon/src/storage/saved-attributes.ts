/**
 * Saves this node's attributes under `run/` for the next daemon, in case this one crashes. A file written before the
 * last reboot is ignored, and a node that leaves the cluster discards its attributes.
 *
 * After a clean stop, the file instead lists the nodes that the daemon knew to be stopped. Daemons of every release
 * overwrite this file when they join a cluster. The list therefore never survives a later daemon run during which one
 * of those nodes might have rejoined.
 */
import { join } from 'node:path';
import { note } from '@holdfast/base';
import type { RejoinAttributes, StoppedNodes } from '@holdfast/controller';
import type { DaemonLog } from '../process/log.ts';
import { BootFile } from './boot-file.ts';

export class KeptAttributesFile {
  readonly #file: BootFile;

  constructor(runDirectory: string, log: Pick<DaemonLog, 'write'>) {
    this.#file = new BootFile(join(runDirectory, 'attributes.json'), (reason) => {
      const text = `could not save node attributes to disk (${reason}); if holdfastd crashes, agents will have to set them again. Free up space in ${runDirectory}`;
      log.write(note('warning', 'attributes', text));
    });
  }

  /**
   * Returns the attributes that the previous daemon saved during this boot, or undefined if there are no usable ones.
   */
  read(): RejoinAttributes | undefined {
    const attributes = this.#file.read()['attributes'] as Partial<RejoinAttributes> | undefined;
    return isWhole(attributes) ? attributes : undefined;
  }

  /** Writes synchronously, so that the file is saved before the client that set the attribute gets its response. */
  write(attributes: RejoinAttributes): void {
    this.#file.write({ attributes });
  }

  /** Losing the list is safe: at worst, a node that is already down will be fenced. */
  replaceWithStoppedNodes(stopped: StoppedNodes | undefined): void {
    this.remove();
    if (stopped === undefined) return;
    if (stopped.down.length + Object.keys(stopped.left).length === 0 && !stopped.resume) return;
    this.#file.write({ stopped });
  }

  /**
   * Returns the saved list of stopped nodes and deletes it. Returns undefined if the list is missing, is invalid or
   * cannot be deleted.
   */
  takeStoppedNodes(): StoppedNodes | undefined {
    const { stopped } = this.#file.read();
    return isStoppedNodes(stopped) && this.#file.remove() ? stopped : undefined;
  }

  remove(): void {
    this.#file.remove();
  }
}

function isWhole(
  attributes: Partial<RejoinAttributes> | undefined,
): attributes is RejoinAttributes {
  return (
    typeof attributes?.incarnation === 'string' &&
    typeof attributes.settings === 'object' &&
    typeof attributes.values?.transientAttributes === 'object'
  );
}

function isStoppedNodes(value: unknown): value is StoppedNodes {
  if (typeof value !== 'object' || value === null) return false;
  const { down, left } = value as Readonly<Record<string, unknown>>;
  if (!Array.isArray(down) || typeof left !== 'object' || left === null) return false;
  const names: readonly unknown[] = [...(down as unknown[]), ...Object.keys(left)];
  const values: readonly unknown[] = Object.values(left);
  return [...names, ...values].every((each) => typeof each === 'string' && each !== '');
}

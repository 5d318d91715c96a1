/**
 * Records the processes that scripts have left running, so that the next daemon watches them too. If the file is lost
 * or cannot be written, a failure is merely detected by the next regular monitor.
 */
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { replaceFileSync } from '@holdfast/base/replace-file';
import { bootId } from '../journal/records.ts';
import { isProcessGone, type ProcessId, readQuietly } from '../process/process-tree.ts';

/** The file has the boot ID in its first line, followed by one "PID START_TIME RESOURCE" line for each process. */
export class ResourceProcessRecords {
  readonly #path: string;
  readonly #boot = bootId();
  readonly #processes = new Map<string, readonly ProcessId[]>();
  #hasChanged = false;

  constructor(root: string) {
    this.#path = join(root, 'run/holdfast/processes');
    const text = Buffer.from(readQuietly(this.#path) ?? '', 'latin1').toString();
    if (!text.startsWith(`${this.#boot}\n`)) return;
    for (const [, pid, startTime = '', resource = ''] of text.matchAll(/^(\d+) (\d+) (.+)$/gm)) {
      const process = { pid: Number(pid), startTime };
      if (isProcessGone(process)) continue;
      this.#processes.set(resource, [...(this.#processes.get(resource) ?? []), process]);
    }
  }

  /** Returns the recorded processes of the resource that are still running. */
  get(resource: string): readonly ProcessId[] {
    return (this.#processes.get(resource) ?? []).filter((process) => !isProcessGone(process));
  }

  set(resource: string, processes: readonly ProcessId[]): void {
    if (processes.length === 0 && !this.#processes.delete(resource)) return;
    if (processes.length > 0) this.#processes.set(resource, processes);
    this.#hasChanged = true;
  }

  /** Writes the file if a record has changed. If that fails, the next call tries again. */
  save(): void {
    if (!this.#hasChanged) return;
    const lines = [...this.#processes].flatMap(([resource, processes]) =>
      processes.map(({ pid, startTime }) => `${pid} ${startTime} ${resource}\n`),
    );
    try {
      mkdirSync(dirname(this.#path), { recursive: true, mode: 0o755 });
      replaceFileSync(this.#path, `${this.#boot}\n${lines.join('')}`, {
        mode: 0o600,
        isVolatile: true,
      });
    } catch {
      return;
    }
    this.#hasChanged = false;
  }
}

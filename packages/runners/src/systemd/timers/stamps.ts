/** systemd keeps the last trigger of a persistent timer as the modification time of a file, and reads it at a start. */
import { type FSWatcher, watch } from 'node:fs';
import { appendFile, mkdir, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { statIfPresent } from '../../metadata/files.ts';

const PREFIX = 'stamp-';

export class TimerStamps {
  readonly #directory: string;
  #watcher: FSWatcher | undefined;

  constructor(root: string) {
    this.#directory = join(root, 'var/lib/systemd/timers');
  }

  /** Returns 0 if there is no stamp. */
  async read(timer: string): Promise<number> {
    return Math.round((await statIfPresent(join(this.#directory, PREFIX + timer)))?.mtimeMs ?? 0);
  }

  async write(timer: string, stampMs: number): Promise<void> {
    const path = join(this.#directory, PREFIX + timer);
    await mkdir(this.#directory, { recursive: true, mode: 0o755 });
    await appendFile(path, '');
    await utimes(path, stampMs / 1000, stampMs / 1000);
  }

  /** Does nothing if the stamps are already being watched. */
  watch(onChange: (timer: string) => void): void {
    try {
      this.#watcher ??= watch(this.#directory, { persistent: false }, (_, name) => {
        if (name?.startsWith(PREFIX) === true) onChange(name.slice(PREFIX.length));
      }).on('error', this.close);
    } catch {
      // The next survey reads the stamps, and tries again.
    }
  }

  readonly close = (): void => {
    this.#watcher?.close();
    this.#watcher = undefined;
  };
}

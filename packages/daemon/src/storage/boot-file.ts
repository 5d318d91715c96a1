/** A JSON file under `run/` that one daemon leaves for the next. A file from before the last reboot is ignored. */
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { errorMessage } from '@holdfast/base';
import { replaceFileSync } from '@holdfast/base/replace-file';
import { bootId } from '../process/boot-id.ts';

type Content = Readonly<Record<string, unknown>>;

export class BootFile {
  readonly #path: string;
  readonly #onFailure: (reason: string) => void;
  #isRefused = false;

  /** `onFailure` is called for the first of consecutive failed writes. */
  constructor(path: string, onFailure: (reason: string) => void) {
    this.#path = path;
    this.#onFailure = onFailure;
  }

  /** Returns an empty object if the file is missing, is damaged or is from another boot. */
  read(): Content {
    try {
      const content = JSON.parse(readFileSync(this.#path, 'utf8')) as Content;
      return content['boot'] === bootId() ? content : {};
    } catch {
      return {};
    }
  }

  /** If the write fails, the outdated file is deleted, which needs no free space. */
  write(content: Content): void {
    try {
      mkdirSync(dirname(this.#path), { recursive: true });
      const text = JSON.stringify({ boot: bootId(), ...content });
      replaceFileSync(this.#path, text, { mode: 0o600, isVolatile: true });
      this.#isRefused = false;
    } catch (cause) {
      this.remove();
      if (!this.#isRefused) this.#onFailure(errorMessage(cause));
      this.#isRefused = true;
    }
  }

  /** Returns false if the file could not be deleted, as in a read-only directory. */
  remove(): boolean {
    try {
      rmSync(this.#path, { force: true });
      return true;
    } catch {
      return false;
    }
  }
}

/** The tokens of wall screens. Only their hashes are stored, in a file that survives restarts. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage, fail, isMissingFileError, ok, type Result } from '@holdfast/base';
import { replaceFile } from '@holdfast/base/replace-file';
import type { RpcFault } from '@holdfast/ipc';
import { hashWebSecret, newWebSecret } from './sessions.ts';

const FILE = 'web-screens.json';
const SCREENS_MAX = 64;

export type WebScreen = {
  readonly name: string;
  readonly hash: string;
  readonly createdAtMs: number;
};

export class WebScreens {
  readonly #directory: string;
  #screens: readonly WebScreen[] = [];
  /** Serializes the changes to the file. */
  #changing: Promise<unknown> = Promise.resolve();

  constructor(stateDirectory: string) {
    this.#directory = stateDirectory;
  }

  get all(): readonly WebScreen[] {
    return this.#screens;
  }

  /** Reads the file. Returns an error message if it is damaged, in which case no token is valid. */
  async load(): Promise<string | undefined> {
    const path = join(this.#directory, FILE);
    await this.#changing;
    try {
      const stored = JSON.parse(await readFile(path, 'utf8')) as readonly Partial<WebScreen>[];
      this.#screens = stored.map(({ name, hash, createdAtMs }) => ({
        name: String(name),
        hash: String(hash),
        createdAtMs: Number(createdAtMs) || 0,
      }));
      return undefined;
    } catch (cause) {
      this.#screens = [];
      return isMissingFileError(cause) ? undefined : `cannot read ${path}: ${errorMessage(cause)}`;
    }
  }

  find(token: string): WebScreen | undefined {
    const hash = hashWebSecret(token);
    return this.#screens.find((screen) => screen.hash === hash);
  }

  /** Returns the token of a new screen. */
  async add(name: string, createdAtMs: number): Promise<Result<string, RpcFault>> {
    const token = newWebSecret();
    const stored = await this.#change((screens) => {
      if (!/^\w[\w.-]{0,63}$/.test(name))
        return `"${name}" is not a valid screen name; use at most 64 letters, digits, dots and hyphens`;
      if (screens.some((screen) => screen.name === name))
        return `the screen ${name} already has a token; revoke it with crm web logout --screen ${name}`;
      if (screens.length >= SCREENS_MAX)
        return `there are already ${SCREENS_MAX} screens; revoke one with crm web logout --screen NAME`;
      return [...screens, { name, hash: hashWebSecret(token), createdAtMs }];
    });
    return stored.ok ? ok(token) : stored;
  }

  revoke(name: string): Promise<Result<void, RpcFault>> {
    return this.#change((screens) =>
      screens.some((screen) => screen.name === name)
        ? screens.filter((screen) => screen.name !== name)
        : `there is no screen ${name}; crm web status lists the screens`,
    );
  }

  /** `edit` returns the new list, or an error message. */
  #change(
    edit: (screens: readonly WebScreen[]) => readonly WebScreen[] | string,
  ): Promise<Result<void, RpcFault>> {
    const changed = this.#changing.then(async (): Promise<Result<void, RpcFault>> => {
      const screens = edit(this.#screens);
      if (typeof screens === 'string') return fail({ code: 'invalid', message: screens });
      try {
        await replaceFile(join(this.#directory, FILE), `${JSON.stringify(screens)}\n`, {
          mode: 0o600,
        });
      } catch (cause) {
        return fail({ code: 'failed', message: `cannot write ${FILE}: ${errorMessage(cause)}` });
      }
      this.#screens = screens;
      return ok(undefined);
    });
    this.#changing = changed;
    return changed;
  }
}

/**
 * Finds the programs that run operations, without blocking the daemon. A program may be on the same stalled storage as
 * its resource, as with `lsb:/srv/shop/init`.
 */
import { stat } from 'node:fs/promises';
import { errorMessage } from '@holdfast/base';
import { isDoneWithin } from '../time-limit.ts';

/** How long an agent that was found earlier waits for the search that would find a newer version. */
export const AGENT_SEARCH_MS_MAX = 1000;

export type ProgramLocation =
  /** `version` changes whenever the file changes. */
  | { readonly kind: 'found'; readonly path: string; readonly version: string }
  | { readonly kind: 'missing' }
  | { readonly kind: 'unreachable'; readonly errno: string; readonly reason: string };

type Search = { location: ProgramLocation; done: Promise<void>; isQueued: boolean };

const MISSING: ProgramLocation = { kind: 'missing' };

/** A program is identified by the paths at which it may be installed, in order of precedence. */
export class ProgramLocations {
  readonly #searches = new Map<string, Search>();

  /** Returns the result of the last `search`. */
  last(paths: readonly string[]): ProgramLocation {
    return this.#searches.get(paths.join('\0'))?.location ?? MISSING;
  }

  lastPath(paths: readonly string[]): string | undefined {
    const location = this.last(paths);
    return location.kind === 'found' ? location.path : undefined;
  }

  /** Returns the path of a program. Its searches run one at a time, so that a stall occupies only one thread. */
  async search(paths: readonly string[]): Promise<string | undefined> {
    const key = paths.join('\0');
    const search = this.#searches.get(key) ?? {
      location: MISSING,
      done: Promise.resolve(),
      isQueued: false,
    };
    this.#searches.set(key, search);
    if (!search.isQueued) {
      search.isQueued = true;
      const done: Promise<void> = search.done.then(async () => {
        search.isQueued = false;
        search.location = await locate(paths);
        if (search.location === MISSING && search.done === done) this.#searches.delete(key);
      });
      search.done = done;
    }
    if (search.location.kind === 'found') await isDoneWithin(search.done, AGENT_SEARCH_MS_MAX);
    else await search.done;
    return this.lastPath(paths);
  }
}

/** Finds the first regular file. Execute permission is checked only when the program is run (C1.2.1). */
async function locate(paths: readonly string[]): Promise<ProgramLocation> {
  let failure: ProgramLocation | undefined;
  for (const path of paths) {
    try {
      const file = await stat(path);
      if (file.isFile())
        return { kind: 'found', path, version: `${file.ino} ${file.size} ${file.mtimeMs}` };
    } catch (cause) {
      const errno = cause instanceof Error && 'code' in cause ? String(cause.code) : '';
      if (!['ENOENT', 'ENOTDIR', 'ENAMETOOLONG'].includes(errno))
        failure ??= { kind: 'unreachable', errno, reason: errorMessage(cause) };
    }
  }
  return failure ?? MISSING;
}

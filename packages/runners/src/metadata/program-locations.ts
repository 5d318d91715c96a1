/**
 * Finds the programs that run operations, without blocking the daemon. A program may be on the same stalled storage as
 * its resource, as with `lsb:/srv/shop/init`.
 */
import { stat } from 'node:fs/promises';
import { errorMessage } from '@holdfast/base';
import { CachedReads } from '../cached-reads.ts';

export type ProgramLocation =
  /** `version` changes whenever the file changes. */
  | { readonly kind: 'found'; readonly path: string; readonly version: string }
  | { readonly kind: 'missing' }
  | { readonly kind: 'unreachable'; readonly errno: string; readonly reason: string };

const MISSING: ProgramLocation = { kind: 'missing' };

/** A program is identified by the paths at which it may be installed, in order of precedence. */
export class ProgramLocations {
  readonly #searches = new CachedReads<ProgramLocation>(({ kind }) => kind === 'found');

  /** Returns the result of the last `search`. */
  last(paths: readonly string[]): ProgramLocation {
    return this.#searches.last(paths.join('\0')) ?? MISSING;
  }

  lastPath(paths: readonly string[]): string | undefined {
    const location = this.last(paths);
    return location.kind === 'found' ? location.path : undefined;
  }

  /** Returns the path of a program. */
  async search(paths: readonly string[]): Promise<string | undefined> {
    await this.#searches.refresh(paths.join('\0'), () => locate(paths));
    return this.lastPath(paths);
  }
}

/** Finds the first regular file. Execute permission is checked only when the program is run (C1.2.1). */
async function locate(paths: readonly string[]): Promise<ProgramLocation | undefined> {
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
  return failure;
}

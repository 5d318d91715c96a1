/**
 * Looks up paths for one preflight check.
 *
 * Symbolic links are followed one component at a time, so that the daemon never enters a cluster filesystem, whose
 * unmount it would obstruct, or a network filesystem that has not just responded to a child process.
 */
import type { Stats } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { isBelow, isRemoteType } from '@holdfast/base';
import type { RoundReads } from './round-reads.ts';

export type FoundPath = {
  readonly kind: 'found';
  /** The path without symbolic links. */
  readonly path: string;
  readonly stats: Stats;
  readonly parent: FoundPath | undefined;
};

export type PathState =
  | FoundPath
  /** `parent` is the last component that exists. */
  | { readonly kind: 'missing'; readonly path: string; readonly parent: FoundPath | undefined }
  | {
      readonly kind: 'unknown' | 'unresponsive';
      readonly path: string;
      readonly why: string;
      /** Set if the lookup has failed, and unset if the path is left alone on purpose. */
      readonly hasFailed?: true;
    };

type Drivers = RoundReads & {
  readonly signal: AbortSignal;
  readonly responds: (mountPoint: string) => Promise<boolean>;
};

type Link = { readonly path: string; readonly uid: number };

/** The kernel's own limit. */
const LINKS_MAX = 40;

export class HostPaths {
  /** The path of the latest lookup, for the message after a timeout. */
  latest = '';
  hasMetExcluded = false;
  readonly #drivers: Drivers;
  readonly #mountPoints: ReadonlySet<string>;
  readonly #states = new Map<string, PathState>();
  /** The links that have been followed, each with those that it leads through. */
  readonly #links = new Map<string, readonly Link[]>();
  readonly #provided = new Map<string, string>();

  constructor(drivers: Drivers) {
    this.#drivers = drivers;
    this.#mountPoints = new Set(drivers.mounts.map(({ directory }) => directory));
  }

  /** Makes a path and everything below it unknown, whether or not it exists now. */
  async exclude(path: string, why: string): Promise<void> {
    const plain = resolve('/', path);
    const isMounted = this.#mountPoints.has(plain);
    for (const each of [plain, isMounted ? plain : (await this.look(plain)).path]) {
      if (each === '/') continue;
      this.#provided.set(each, why);
      for (const [known, state] of this.#states)
        if (isBelow(each, known) || isBelow(each, state.path)) this.#states.delete(known);
    }
    this.hasMetExcluded = false;
  }

  async look(path: string): Promise<PathState> {
    return (await this.trace(path)).state;
  }

  /** Also returns the symbolic links on the way. */
  async trace(path: string, depth = 0): Promise<{ state: PathState; links: readonly Link[] }> {
    const links: Link[] = [];
    let state = await this.#enter('/', undefined, depth);
    for (const name of path.split('/')) {
      if (name === '' || name === '.') continue;
      const next = childPath(state.path, name);
      const step = this.#step(state, name, next, depth);
      // Most components are known, and awaiting each of them would cost more than the lookups.
      state = step instanceof Promise ? await step : step;
      links.push(...(this.#links.get(next) ?? []));
    }
    return { state, links };
  }

  /** Like `look`, for the path of an entry of a directory that has been found. */
  lookIn(directory: FoundPath, path: string): Promise<PathState> | PathState {
    return this.#step(directory, '', path, 0);
  }

  /** Returns true for a path that must not be examined without precautions. */
  isGuarded(path: string): boolean {
    return this.#provided.has(path) || this.#mountPoints.has(path);
  }

  #step(
    state: PathState,
    name: string,
    next: string,
    depth: number,
  ): Promise<PathState> | PathState {
    const why = this.#provided.get(next);
    this.hasMetExcluded ||= why !== undefined;
    if (why !== undefined) return { kind: 'unknown', path: next, why };
    if (state.kind !== 'found') return { ...state, path: next };
    return name === '..' ? (state.parent ?? state) : this.#enter(next, state, depth);
  }

  #enter(
    path: string,
    parent: FoundPath | undefined,
    links: number,
  ): Promise<PathState> | PathState {
    this.#drivers.signal.throwIfAborted();
    return (
      this.#states.get(path) ??
      this.#read(path, parent, links).then((state) => {
        this.#states.set(path, state);
        return state;
      })
    );
  }

  async #read(path: string, parent: FoundPath | undefined, links: number): Promise<PathState> {
    this.latest = path;
    const barrier =
      path !== '/' && this.#mountPoints.has(path) ? await this.#barrier(path) : undefined;
    if (barrier !== undefined) return barrier;
    try {
      const entry = await this.#drivers.entry(path);
      if (entry === undefined) return { kind: 'missing', path, parent };
      const { stats, target } = entry;
      if (target === undefined) return { kind: 'found', path, stats, parent };
      if (links >= LINKS_MAX) return { kind: 'missing', path, parent };
      const followed = await this.trace(
        target.startsWith('/') ? target : `${dirname(path)}/${target}`,
        links + 1,
      );
      this.#links.set(path, [{ path, uid: stats.uid }, ...new Set(followed.links)]);
      return followed.state;
    } catch (cause) {
      const { code = '' } = cause as NodeJS.ErrnoException;
      const kind = ['EIO', 'ESTALE'].includes(code) ? 'unresponsive' : 'unknown';
      return { kind, path, why: `cannot be examined (${code})`, hasFailed: true };
    }
  }

  async #barrier(path: string): Promise<PathState | undefined> {
    const types = this.#drivers.mounts.flatMap((each) =>
      each.directory === path ? each.type : [],
    );
    if (types.includes('autofs')) return { kind: 'unknown', path, why: 'is mounted on demand' };
    const mayHang = types.some((type) => isRemoteType(type) || type.startsWith('fuse'));
    return !mayHang || (await this.#drivers.responds(path))
      ? undefined
      : {
          kind: 'unresponsive',
          path,
          why: `is on ${path}, which does not respond`,
          hasFailed: true,
        };
  }
}

/** Like `join`, but does not normalize `directory` again. */
function childPath(directory: string, name: string): string {
  if (name === '..') return dirname(directory);
  return directory === '/' ? `/${name}` : `${directory}/${name}`;
}

/**
 * Replaces files atomically and durably. A reader, or a host that has lost power, finds either the old or the new
 * content, and always the new content once the call has returned.
 *
 * Another user may be able to write to the directory. The temporary file is therefore created exclusively and changed
 * only through its descriptor, and a symbolic link under either name is replaced instead of followed.
 *
 * Each procedure is a sequence of system calls, which is run either synchronously or in the thread pool.
 */
import fs from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';

export type FileRights = {
  /** Applies regardless of the umask. */
  readonly mode: number;
  /** Defaults to the user who writes the file. */
  readonly owner?: { readonly uid: number; readonly gid: number };
};

export type ReplaceOptions = FileRights & {
  /** Flushes nothing, for a file that has no meaning after a reboot. */
  readonly isVolatile?: boolean;
  /** Fails with `EEXIST` if the file exists. */
  readonly mustBeNew?: boolean;
  /** Uses a unique temporary name. The default, `PATH.new`, lets the next call clean up after a crash. */
  readonly hasOtherWriters?: boolean;
  /** Called when the new content has been written. If it throws, the old file stays in place. */
  readonly beforeRename?: () => void;
};

/** A function derives the content from the new file's inode. */
type Content = string | Uint8Array | ((file: fs.BigIntStats) => string);
type Call =
  | readonly ['open', string, string, number?]
  | readonly ['fchown', number, number, number]
  | readonly ['fchmod', number, number]
  | readonly ['fstat', number, { readonly bigint: true }]
  | readonly ['writeFile', number, string | Uint8Array]
  | readonly ['fsync' | 'close', number]
  | readonly ['rename' | 'link', string, string]
  | readonly ['unlink', string];
type Calls = Generator<Call, void, unknown>;

export function replaceFile(
  path: string,
  content: Content,
  options: ReplaceOptions,
): Promise<void> {
  return run(replacement(path, content, options));
}

export function replaceFileSync(path: string, content: Content, options: ReplaceOptions): void {
  runSync(replacement(path, content, options));
}

/** Makes the creation, renaming and removal of the directory's entries durable. */
export function flushDirectory(path: string): Promise<void> {
  return run(directoryFlush(path));
}

export function flushDirectorySync(path: string): void {
  runSync(directoryFlush(path));
}

function* replacement(path: string, content: Content, options: ReplaceOptions): Calls {
  const temporary = `${path}.${options.hasOtherWriters ? crypto.randomUUID() : 'new'}`;
  try {
    yield* tolerating('ENOENT', ['unlink', temporary]);
    yield* creation(temporary, content, options);
    options.beforeRename?.();
    // Unlike a rename, a link fails if the name exists.
    yield [options.mustBeNew ? 'link' : 'rename', temporary, path];
    if (options.mustBeNew) yield ['unlink', temporary];
  } catch (cause) {
    yield* tolerating('any', ['unlink', temporary]);
    if (!(cause instanceof Error)) throw cause;
    // A random name would make each occurrence of the same error look new.
    if (options.hasOtherWriters) cause.message = cause.message.split(temporary).join(path);
    // The error for a full disk names no file.
    if ('path' in cause) throw cause;
    throw Object.assign(cause, { path, message: `${cause.message} '${path}'` });
  }
  if (!options.isVolatile) yield* directoryFlush(dirname(path));
}

function* creation(path: string, content: Content, options: ReplaceOptions): Calls {
  const { mode, owner, isVolatile } = options;
  const file = (yield ['open', path, 'wx', 0o600]) as number;
  try {
    if (owner !== undefined) yield ['fchown', file, owner.uid, owner.gid];
    yield ['fchmod', file, mode];
    const bytes =
      typeof content === 'function'
        ? content((yield ['fstat', file, { bigint: true }]) as fs.BigIntStats)
        : content;
    yield ['writeFile', file, bytes];
    if (!isVolatile) yield ['fsync', file];
  } finally {
    yield ['close', file];
  }
}

function* directoryFlush(path: string): Calls {
  const directory = (yield ['open', path, 'r']) as number;
  try {
    // Some network filesystems cannot flush a directory.
    yield* tolerating('EINVAL', ['fsync', directory]);
  } finally {
    yield ['close', directory];
  }
}

function* tolerating(code: 'ENOENT' | 'EINVAL' | 'any', call: Call): Calls {
  try {
    yield call;
  } catch (cause) {
    if (code !== 'any' && (cause as NodeJS.ErrnoException).code !== code) throw cause;
  }
}

async function run(calls: Calls): Promise<void> {
  let step = calls.next();
  while (step.done !== true) {
    const [name, ...args] = step.value;
    const call = promisify(fs[name]) as (...args: unknown[]) => Promise<unknown>;
    step = await call(...args).then(
      (result) => calls.next(result),
      (cause: unknown) => calls.throw(cause),
    );
  }
}

function runSync(calls: Calls): void {
  let step = calls.next();
  while (step.done !== true) {
    const [name, ...args] = step.value;
    let result: unknown;
    try {
      result = (fs[`${name}Sync`] as (...args: unknown[]) => unknown)(...args);
    } catch (cause) {
      step = calls.throw(cause);
      continue;
    }
    step = calls.next(result);
  }
}

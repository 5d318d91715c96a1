/** What the system refuses, in a sentence: a full disk, a file that may not be written. */
import { fail, type Result } from '@holdfast/base';

/** Undefined: it was not the system, and is a mistake of ours. */
export function describeHostFault(cause: unknown): string | undefined {
  if (!(cause instanceof Error) || !('syscall' in cause)) return undefined;
  const { code, path } = cause as NodeJS.ErrnoException;
  if (code === 'ENOSPC' || code === 'EDQUOT')
    return `the disk is full${path === undefined ? '' : `: cannot write ${path}`}; free some space`;
  return cause.message;
}

/** A fault of the system becomes an answer; a mistake of ours is thrown on. */
export async function catchHostFault<Value>(
  work: () => Promise<Result<Value, string>>,
): Promise<Result<Value, string>> {
  try {
    return await work();
  } catch (cause) {
    const text = describeHostFault(cause);
    if (text === undefined) throw cause;
    return fail(text);
  }
}

/** Converts operating system errors, such as a full disk or a permission error, into messages. */
import { fail, type Result } from '@holdfast/base';

/** Returns a message for a system error, or undefined for any other exception, which indicates a bug. */
export function describeHostFault(cause: unknown): string | undefined {
  if (!(cause instanceof Error) || !('syscall' in cause)) return undefined;
  const { code, path } = cause as NodeJS.ErrnoException;
  if (code === 'ENOSPC' || code === 'EDQUOT')
    return `the disk is full${path === undefined ? '' : `: cannot write ${path}`}; free some space`;
  return cause.message;
}

/** Runs `work` and returns a system error as a failed result. Any other exception is rethrown. */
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

/**
 * Returns the message of a thrown value, which is usually an `Error` but can be anything. The result for an `Error` is
 * never empty, although Node.js gives no message to a failed connection to a name with several addresses.
 */
export function errorMessage(cause: unknown): string {
  if (!(cause instanceof Error)) return String(cause);
  if (cause.message !== '') return cause.message;
  const inner: readonly unknown[] =
    cause instanceof AggregateError ? cause.errors : [cause.cause ?? ''];
  return inner.map(errorMessage).join(', ') || ('code' in cause ? String(cause.code) : cause.name);
}

/** Returns a thrown value's message with its stack trace, for reporting bugs. */
export function errorStack(cause: unknown): string {
  return cause instanceof Error ? (cause.stack ?? cause.message) : String(cause);
}

export function hasErrorCode(cause: unknown, code: string): boolean {
  return cause instanceof Error && 'code' in cause && cause.code === code;
}

/** Returns true if a file operation has failed because the file does not exist. */
export function isMissingFileError(cause: unknown): boolean {
  return hasErrorCode(cause, 'ENOENT');
}

/** Returns true if a system call has failed because this process lacks descriptors, memory or processes. */
export function isOwnLimitError(cause: unknown): boolean {
  if (['EMFILE', 'ENFILE', 'ENOMEM'].some((code) => hasErrorCode(cause, code))) return true;
  // From `connect`, this code means that the server's backlog is full.
  const { syscall = '' } = Object(cause) as { syscall?: string };
  return hasErrorCode(cause, 'EAGAIN') && syscall.startsWith('spawn');
}

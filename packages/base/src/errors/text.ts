/** Returns the message of a thrown value, which is usually an `Error` but can be anything. */

export function errorMessage(cause: unknown): string {
  return cause instanceof Error ? cause.message : String(cause);
}

/** Returns a thrown value's message with its stack trace, for reporting bugs. */
export function errorStack(cause: unknown): string {
  return cause instanceof Error ? (cause.stack ?? cause.message) : String(cause);
}

/** Returns true if a file operation has failed because the file does not exist. */
export function isMissingFileError(cause: unknown): boolean {
  return cause instanceof Error && 'code' in cause && cause.code === 'ENOENT';
}

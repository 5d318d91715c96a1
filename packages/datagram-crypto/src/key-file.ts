/** The shared key file: random bytes that only root may read. */
import { randomBytes } from 'node:crypto';
import { closeSync, constants, fstatSync, openSync, readFileSync } from 'node:fs';
import { fail, ok, type Result } from '@holdfast/base';
import { replaceFileSync } from '@holdfast/base/replace-file';

/** Size of a new key in bytes. */
const KEY_BYTES = 256;
/** Shorter keys are too easy to guess. Corosync requires 128 bytes, so its key files meet this minimum. */
const KEY_BYTES_MIN = 32;
/** Longer keys are rejected, whereas Corosync silently truncates them. */
const KEY_BYTES_MAX = 4096;
const READABLE_BY_OTHERS = 0o077;
/** Minimum length of a key written in corosync.conf. Text is easier to guess than random bytes. */
const KEY_LETTERS_MIN = 32;

export type KeyFault =
  | { readonly kind: 'absent'; readonly path: string }
  | { readonly kind: 'forbidden'; readonly path: string }
  | { readonly kind: 'readable-by-others'; readonly path: string; readonly mode: number }
  | { readonly kind: 'wrong-length'; readonly path: string; readonly bytes: number }
  | { readonly kind: 'short-text'; readonly path: string; readonly letters: number }
  | { readonly kind: 'exists'; readonly path: string }
  | { readonly kind: 'disk'; readonly path: string; readonly cause: string };

export function describeKeyFault(fault: KeyFault): string {
  const { path } = fault;
  switch (fault.kind) {
    case 'absent':
      return `${path}: the key file does not exist; create it with holdfast keygen on one node and copy it to the others`;
    case 'forbidden':
      return `${path}: permission denied; run as root`;
    case 'readable-by-others':
      return `${path}: the file mode is ${fault.mode.toString(8).padStart(4, '0')}, so other users can read or change the key; run chmod 0400 on the file, and create a new key if anyone may have read it`;
    case 'wrong-length':
      return `${path}: the file is ${fault.bytes} bytes long, but a key must be ${KEY_BYTES_MIN} to ${KEY_BYTES_MAX} bytes; create one with holdfast keygen`;
    case 'short-text':
      return `${path}: totem.key has ${fault.letters} characters, but needs at least ${KEY_LETTERS_MIN}; preferably, remove it and create a key file with holdfast keygen`;
    case 'exists':
      return `${path}: the file exists, and replacing the key would cut this node off from the cluster; choose another file with --file, or rename the existing one`;
    case 'disk':
      return `${path}: ${fault.cause}`;
  }
}

/** Validates a key that is written directly in the configuration file `path`. */
export function readKeyText(path: string, text: string): Result<Buffer, KeyFault> {
  if (text.length >= KEY_LETTERS_MIN) return ok(Buffer.from(text, 'utf8'));
  return fail({ kind: 'short-text', path, letters: text.length });
}

/** Returns the key, if it has a valid length and no other user can read it. */
export function readKeyFile(path: string): Result<Buffer, KeyFault> {
  let file: number;
  try {
    file = openSync(path, constants.O_RDONLY);
  } catch (cause) {
    return fail(faultOf(path, cause));
  }
  try {
    const mode = fstatSync(file).mode & 0o7777;
    if ((mode & READABLE_BY_OTHERS) !== 0) return fail({ kind: 'readable-by-others', path, mode });
    const bytes = readFileSync(file);
    if (bytes.length < KEY_BYTES_MIN || bytes.length > KEY_BYTES_MAX)
      return fail({ kind: 'wrong-length', path, bytes: bytes.length });
    return ok(bytes);
  } catch (cause) {
    return fail(faultOf(path, cause));
  } finally {
    closeSync(file);
  }
}

/** Writes a new random key with mode 0400. Never overwrites an existing file. */
export function writeKeyFile(path: string): Result<undefined, KeyFault> {
  try {
    replaceFileSync(path, randomBytes(KEY_BYTES), { mode: 0o400, mustBeNew: true });
    return ok(undefined);
  } catch (cause) {
    const fault = faultOf(path, cause);
    if (fault.kind !== 'absent') return fail(fault);
    const way = 'its directory does not exist; create it, or specify another path with --file';
    return fail({ kind: 'disk', path, cause: way });
  }
}

function faultOf(path: string, cause: unknown): KeyFault {
  const code = cause instanceof Error && 'code' in cause ? String(cause.code) : '';
  switch (code) {
    case 'ENOENT':
      return { kind: 'absent', path };
    case 'EEXIST':
      return { kind: 'exists', path };
    case 'EACCES':
    case 'EPERM':
      return { kind: 'forbidden', path };
    default:
      return { kind: 'disk', path, cause: cause instanceof Error ? cause.message : code };
  }
}

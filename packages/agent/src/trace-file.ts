/** Writes trace files. Like `process.ts`, and unlike the rest of this package, it needs Node.js. */
import {
  closeSync,
  constants,
  fstatSync,
  mkdirSync,
  openSync,
  renameSync,
  writeSync,
} from 'node:fs';
import { dirname } from 'node:path';

/**
 * The size at which a trace file is rotated, since a monitor may be traced every second for days. The previous file is
 * kept as `NAME.1`.
 */
const ROTATE_BYTES = 1024 * 1024;

/**
 * The directory may be writable by other users, so these flags avoid following symbolic links and blocking on a FIFO.
 */
const FLAGS =
  constants.O_WRONLY |
  constants.O_APPEND |
  constants.O_CREAT |
  constants.O_NOFOLLOW |
  constants.O_NONBLOCK;

export function appendTrace(path: string, text: string): void {
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o750 });
    const file = openSync(path, FLAGS, 0o600);
    try {
      writeSync(file, text);
      if (fstatSync(file).size >= ROTATE_BYTES) renameSync(path, `${path}.1`);
    } finally {
      closeSync(file);
    }
  } catch {
    // Ignore the error, because a failure to write the trace must not fail the action.
  }
}

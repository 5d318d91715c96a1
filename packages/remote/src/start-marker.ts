/**
 * Separates a command's output from that of the login scripts. The SSH server runs every command through the user's
 * shell, and anything that a file such as `.bashrc` prints would otherwise become part of a transferred file.
 */
import { randomBytes } from 'node:crypto';

/** Returns a command that prints a random marker on stdout and stderr and then runs `words`. */
export function withStartMarker(words: readonly string[]): {
  readonly words: readonly string[];
  readonly marker: Buffer;
} {
  const marker = `holdfast-${randomBytes(8).toString('hex')}`;
  const script = `echo ${marker}; echo ${marker} >&2; exec "$@"`;
  // The outer `exec` prevents the login shell from running an exit trap after the command.
  return {
    words: ['exec', 'sh', '-c', script, 'sh', ...words],
    marker: Buffer.from(`${marker}\n`),
  };
}

/** The amount of login script output that is kept for error messages and for finding a split marker. */
const SKIPPED_BYTES_MAX = 2000;

/** Drops everything in a stream up to and including the marker. */
export class StartMarkerFilter {
  hasStarted = false;
  /** The end of the output that preceded the marker. */
  skipped = Buffer.alloc(0);
  readonly #marker: Buffer;

  constructor(marker: Buffer) {
    this.#marker = marker;
  }

  /** Returns the part of `data` that the command printed. */
  filter(data: Buffer): Buffer {
    if (this.hasStarted) return data;
    const all = Buffer.concat([this.skipped, data]);
    const at = all.indexOf(this.#marker);
    this.hasStarted = at !== -1;
    this.skipped = all.subarray(0, this.hasStarted ? at : undefined).subarray(-SKIPPED_BYTES_MAX);
    return all.subarray(this.hasStarted ? at + this.#marker.length : all.length);
  }
}

/** The protocol between the daemon and the agent launcher. The format is documented in libexec/agent-launcher.py. */
import { constants } from 'node:os';
import { getSystemErrorName } from 'node:util';

const LENGTH_BYTES = 4;

export type LaunchedAgentEnd = {
  readonly how:
    | { readonly kind: 'exited'; readonly code: number }
    | { readonly kind: 'signalled'; readonly signal: string }
    | { readonly kind: 'not-started'; readonly errno: string };
  readonly stdout: string;
  readonly stderr: string;
  readonly isTruncated: boolean;
};

/** Removes NUL characters, which cannot be passed to a program. */
export function withoutNul(word: string | number): string {
  return String(word).replaceAll('\0', '');
}

export function launcherEnvironmentWords(
  env: Readonly<Record<string, string | undefined>>,
): readonly string[] {
  const set = Object.entries(env).filter(([, value]) => value !== undefined);
  return set.map(([name, value]) => withoutNul(`${name}=${value ?? ''}`));
}

export function launcherRequest(kind: 'S' | 'P', run: number, text: string): Buffer {
  const length = 1 + 4 + Buffer.byteLength(text);
  const bytes = Buffer.allocUnsafe(LENGTH_BYTES + length);
  bytes.writeUInt32BE(length, 0);
  bytes.write(kind, 4, 'latin1');
  bytes.writeUInt32BE(run, 5);
  bytes.write(text, 9);
  return bytes;
}

/**
 * Decodes a result frame. After the type letter and run number come the wait status, errno, truncation flag, stdout
 * length, stdout and stderr.
 */
export function readLaunchedAgentEnd(frame: Buffer): LaunchedAgentEnd {
  const status = frame.readUInt32BE(5);
  const errno = frame.readUInt32BE(9);
  const errorsAt = 18 + frame.readUInt32BE(14);
  return {
    how: endOfProcess(status, errno),
    isTruncated: frame[13] !== 0,
    stdout: frame.toString('utf8', 18, errorsAt),
    stderr: frame.toString('utf8', errorsAt),
  };
}

function endOfProcess(status: number, errno: number): LaunchedAgentEnd['how'] {
  if (errno !== 0) return { kind: 'not-started', errno: getSystemErrorName(-errno) };
  const signal = status & 0x7f;
  if (signal === 0) return { kind: 'exited', code: status >> 8 };
  const [name] = Object.entries(constants.signals).find(([, each]) => each === signal) ?? [];
  return { kind: 'signalled', signal: name ?? String(signal) };
}

/** Reassembles complete frames from stream chunks. */
export class LauncherFrames {
  readonly #onFrame: (frame: Buffer) => void;
  #pieces: Buffer[] = [];
  #length = 0;
  #wanted = LENGTH_BYTES;

  constructor(onFrame: (frame: Buffer) => void) {
    this.#onFrame = onFrame;
  }

  clear(): void {
    this.#pieces = [];
    this.#length = 0;
    this.#wanted = LENGTH_BYTES;
  }

  take(piece: Buffer): void {
    this.#pieces.push(piece);
    this.#length += piece.length;
    if (this.#length < this.#wanted) return;
    let bytes = this.#pieces.length === 1 ? piece : Buffer.concat(this.#pieces);
    this.clear();
    while (bytes.length >= LENGTH_BYTES) {
      this.#wanted = LENGTH_BYTES + bytes.readUInt32BE(0);
      if (bytes.length < this.#wanted) break;
      this.#onFrame(bytes.subarray(LENGTH_BYTES, this.#wanted));
      bytes = bytes.subarray(this.#wanted);
      this.#wanted = LENGTH_BYTES;
    }
    if (bytes.length === 0) return;
    this.#pieces = [bytes];
    this.#length = bytes.length;
  }
}

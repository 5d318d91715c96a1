/**
 * The tool socket's wire format: a type letter, a four-byte length, and the payload. The format is kept simple because
 * the client is a script without a parser.
 */
import { fail, ok, type Result } from '../errors/result.ts';

/** Maximum message size. The largest messages are files that a tool reads or writes. */
const TOOL_MESSAGE_BYTES_MAX = 64 * 1024 * 1024;
const HEAD_BYTES = 5;

/**
 * The client sends the call as `P` (program), `A` (argument), `E` (environment, `NAME=value`), `U` (UID), `V`
 * (version) and `G` (go). It then responds to each request with `D` (data) or `F` (failure).
 *
 * The daemon sends the requests `R` (read a file), `I` (read input), `W` (write a file, whose name precedes the first
 * NUL), `S` (write a secret file), `U` (unlink a file) and `L` (loop, `seconds NUL d NUL file`). It ends with `O`
 * (output), `E` (error output) and `X` (exit code). Before these, `l` (local) tells the client to run the call in its
 * own process; its payload is the exit code for a client that cannot.
 *
 * The daemon ignores unknown messages in a call. A client that sends `V` ignores unknown lowercase messages and
 * responds to unknown uppercase ones with `F`.
 */
export type ToolSocketMessage = { readonly kind: string; readonly bytes: Buffer };

export function toolSocketMessage(kind: string, content: string | Uint8Array): Buffer {
  const body = typeof content === 'string' ? Buffer.from(content) : content;
  const message = Buffer.allocUnsafe(HEAD_BYTES + body.length);
  message.write(kind, 0, 'latin1');
  message.writeUInt32BE(body.length, 1);
  message.set(body, HEAD_BYTES);
  return message;
}

export type ToolSocketFraming = { chunks: Buffer[]; bytes: number; needed: number };

export function newToolSocketFraming(): ToolSocketFraming {
  return { chunks: [], bytes: 0, needed: HEAD_BYTES };
}

/** Consumes a chunk and returns the messages that it completes. */
export function splitToolSocketMessages(
  state: ToolSocketFraming,
  chunk: Buffer,
): Result<readonly ToolSocketMessage[], 'too-long'> {
  state.chunks.push(chunk);
  state.bytes += chunk.length;
  if (state.bytes < state.needed) return ok([]);
  let held = state.chunks.length === 1 ? chunk : Buffer.concat(state.chunks);
  const messages: ToolSocketMessage[] = [];
  state.needed = HEAD_BYTES;
  while (held.length >= HEAD_BYTES) {
    const length = held.readUInt32BE(1);
    if (length > TOOL_MESSAGE_BYTES_MAX) return fail('too-long');
    state.needed = HEAD_BYTES + length;
    if (held.length < state.needed) break;
    const kind = held.toString('latin1', 0, 1);
    messages.push({ kind, bytes: held.subarray(HEAD_BYTES, state.needed) });
    held = held.subarray(state.needed);
    state.needed = HEAD_BYTES;
  }
  state.chunks = held.length === 0 ? [] : [held];
  state.bytes = held.length;
  return ok(messages);
}

/**
 * What goes over the tools' socket: a letter, a length in four bytes, and so many bytes. The client is a
 * script without a parser for anything else.
 */
import { fail, ok, type Result } from '@holdfast/base';

/** A file that a tool reads or writes is the longest of them. */
const TOOL_MESSAGE_BYTES_MAX = 64 * 1024 * 1024;
const HEAD_BYTES = 5;

/**
 * From the client: the call's `P`rogram, `A`rguments, `E`nvironment (`NAME=value`), `U`ser id, `V`ersion, and `G`o;
 * then for each request `D`ata or `F`ault.
 * From the daemon: `R`ead a file, read `I`nput, `W`rite a file (its name before the first NUL) or
 * a `S`ecret one, `U`nlink one, `L`oop (`seconds NUL d NUL file`); at the end text for `O`utput and `E`rrors, and e`X`it with a code.
 *
 * The daemon ignores unknown messages in a call. A client that sends `V` ignores unknown lower-case
 * messages and responds to unknown upper-case ones with `F`. The 0.2.0 client sends no `V` and takes
 * any unknown message for the exit code, so it must receive only the messages listed above.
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

/** Takes what arrived; answers with the messages it completes. */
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

/** Splits the input of `cluster files` into requests. */
import { fail, ok, parseJsonText, type Result } from '@holdfast/base';
import { NODE_COMMAND_BYTES_MAX } from '@holdfast/ipc';
import { compressedLength, expand } from './compression.ts';
import type { FileRequest, RequestHeader } from './requests.ts';

export type ReceivedRequest = {
  readonly header: (FileRequest | { readonly operation: 'backup' }) & RequestHeader;
  readonly content: Buffer;
};

const INCOMPLETE = fail('the request is incomplete');

/** Yields each request as soon as it is complete. The sender waits for the response before it sends the next one. */
export async function* readRequests(
  input: AsyncIterable<Buffer>,
): AsyncGenerator<Result<ReceivedRequest, string>> {
  let chunks: Buffer[] = [];
  let [received, expected]: [number, number?] = [0];
  for await (const chunk of input) {
    if (received === 0 && chunk.toString('latin1', 0, 1) === '\n') return;
    chunks.push(chunk);
    received += chunk.length;
    if (received > NODE_COMMAND_BYTES_MAX.total) break;
    if (chunk.includes('\n')) expected ??= lengthOf(Buffer.concat(chunks));
    if (received < (expected ?? Infinity)) continue;
    const request = parseRequest(Buffer.concat(chunks));
    [chunks, received, expected] = [[], 0, undefined];
    yield request;
  }
  if (received > 0) yield INCOMPLETE;
}

function headerOf(bytes: Buffer): ReceivedRequest['header'] | null {
  const parsed = parseJsonText(bytes.toString('utf8', 0, bytes.indexOf('\n')));
  return parsed.ok ? (parsed.value as ReceivedRequest['header'] | null) : null;
}

function lengthOf(head: Buffer): number {
  return compressedLength(head) ?? head.indexOf('\n') + 1 + (headerOf(head)?.archiveBytes ?? 0);
}

function parseRequest(bytes: Buffer): Result<ReceivedRequest, string> {
  const expanded = expand(bytes);
  if (!expanded.ok) return expanded;
  const header = headerOf(expanded.value);
  const content = expanded.value.subarray(expanded.value.indexOf('\n') + 1);
  return header?.archiveBytes === content.length ? ok({ header, content }) : INCOMPLETE;
}

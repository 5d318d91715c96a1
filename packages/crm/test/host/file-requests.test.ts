/** Splits the input of `cluster files` into requests. */
import { Readable } from 'node:stream';
import { compress } from '#src/host/files/compression.js';
import { fileServerCommand } from '#src/host/files/operations.js';
import { readRequests } from '#src/host/files/request-stream.js';
import t from 'tap';

const upload = (content: string): Buffer =>
  fileServerCommand({ operation: 'upload' }, Buffer.from(content)).input;

const bytesOf = (message: Buffer): Buffer[] => [...message].map((byte) => Buffer.of(byte));

async function contentsOf(chunks: readonly Buffer[]): Promise<readonly string[]> {
  const contents = [];
  for await (const request of readRequests(Readable.from(chunks)))
    contents.push(request.ok ? request.value.content.toString() : request.fault);
  return contents;
}

void t.test('requests follow one another until an empty line', async (t) => {
  const messages = [
    upload('a\nb'),
    compress(upload('\n')),
    upload(''),
    Buffer.from('\n'),
    upload('late'),
  ];
  t.same(await contentsOf(messages), ['a\nb', '\n', '']);
  t.same(await contentsOf(messages.flatMap(bytesOf)), ['a\nb', '\n', '']);
});

void t.test('a request that is cut off or damaged is an error', async (t) => {
  for (const message of [upload('abc'), compress(upload('abc')), Buffer.from('text\n')])
    t.same(await contentsOf([message.subarray(0, -1)]), ['the request is incomplete']);
  t.match(await contentsOf([Buffer.from('{"brotliBytes":3}\nabc')]), ['the transfer is damaged']);
});

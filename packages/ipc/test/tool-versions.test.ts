/** Tests the tool clients against a daemon of a later release. */
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  newToolSocketFraming,
  splitToolSocketMessages,
  toolSocketMessage as message,
} from '@holdfast/base';
import { runProgram } from '@holdfast/base/test/run-program.js';
import t from 'tap';

const LIBEXEC = join(import.meta.dirname, '../../../libexec');

void t.test('the tool clients announce a version and tolerate unknown messages', async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-tools-'));
  mkdirSync(join(root, 'run/holdfast'), { recursive: true });
  const received: string[] = [];
  const later = createServer((socket) => {
    const framing = newToolSocketFraming();
    socket.on('error', () => undefined);
    socket.on('data', (chunk: Buffer) => {
      const messages = splitToolSocketMessages(framing, chunk);
      for (const { kind } of messages.ok ? messages.value : []) {
        received.push(kind);
        if (kind === 'G') socket.write(Buffer.concat([message('n', '0'), message('Q', '0')]));
        if (kind === 'F') socket.end(Buffer.concat([message('O', 'done'), message('X', '7')]));
      }
    });
  }).listen(join(root, 'run/holdfast/tools.sock'));
  t.teardown(() => {
    later.close();
    rmSync(root, { recursive: true });
  });
  await once(later, 'listening');
  const clients = [
    [process.execPath, 'tool-client.mjs'],
    ['/usr/bin/perl', 'tool-client'],
  ] as const;
  for (const [interpreter, client] of clients.filter(([path]) => existsSync(path))) {
    const env = { HOLDFAST_ROOT: root };
    const ended = await runProgram([interpreter, join(LIBEXEC, client)], { env });
    t.strictSame(ended, { code: 7, out: 'done', err: '' }, client);
    t.strictSame(received.splice(0), ['P', 'U', 'V', 'G', 'F'], client);
  }
});

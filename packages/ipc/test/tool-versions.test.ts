/** Tests the tool client against a daemon of a later release. */
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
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

void t.test('the tool client announces a version and tolerates unknown messages', async (t) => {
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
  const ended = await runProgram([join(LIBEXEC, 'tool-client')], { env: { HOLDFAST_ROOT: root } });
  t.strictSame(ended, { code: 7, out: 'done', err: '' });
  t.strictSame(received, ['P', 'U', 'V', 'G', 'F']);
});

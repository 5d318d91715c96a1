import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAgentTestHost } from '@holdfast/agent/test-host';
import t from 'tap';
import { withDirectTools } from '#src/plugins/tools.js';

const frame = (kind: string, text: string): string =>
  `${kind}\0\0\0${String.fromCharCode(text.length)}${text}`;

void t.test("a plugin's cluster commands go to the daemon's socket", async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'hf-tools-'));
  const host = createAgentTestHost({ run: () => 'from the executable' });
  const { run } = withDirectTools(host, { HOLDFAST_ROOT: root, HA_SBIN_DIR: '/tools' });
  t.match(await run(['cibadmin', '-Q']), { stdout: 'from the executable' }, 'without a socket');
  mkdirSync(join(root, 'run/holdfast'), { recursive: true });
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (request) => {
      if (request.includes('--query'))
        socket.write(frame('O', 'a') + frame('E', 'b') + frame('X', '105'));
      else if (request.includes('--xml-file')) socket.write(frame('R', 'file'));
      else if (request.includes('--bump')) socket.end();
    });
  }).listen(join(root, 'run/holdfast/tools.sock'));
  t.teardown(() => {
    server.close();
    rmSync(root, { recursive: true, force: true });
  });
  await once(server, 'listening');
  t.match(await run(['cibadmin', '--query']), { code: 105, stdout: 'a', stderr: 'b' });
  t.match(await run(['cibadmin', '--xml-file', 'file']), { stdout: 'from the executable' });
  t.match(await run(['cibadmin', '--bump']), { failure: /no response/ }, 'it is not repeated');
  t.match(await run(['cibadmin', '--patch'], { timeoutMs: 10 }), { failure: /within 10 ms/ });
});

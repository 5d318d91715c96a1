/** Tests direct I/O on a loop device, which rejects a buffer that is not aligned. */
import { execFileSync, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import t from 'tap';
import { DIRECT_IO_COMMAND } from '#src/index.js';
import { missing } from './needs.ts';

const MIB = 2 ** 20;
const skip = missing({ root: true, loopDevices: true });

void t.test('exactly the requested bytes are transferred', { skip }, (t) => {
  const image = `${t.testdir({ image: Buffer.alloc(4 * MIB) })}/image`;
  const losetup = (...words: string[]): string =>
    execFileSync('losetup', words, { encoding: 'utf8' }).trim();
  const device = losetup('--find', '--show', '--sector-size=4096', image);
  t.teardown(() => losetup('--detach', device));
  const [program = '', ...words] = DIRECT_IO_COMMAND;
  const direct = (action: string, offset: number, bytes: number, input?: Buffer) =>
    spawnSync(program, [...words, action, device, `${offset}`, `${bytes}`], {
      ...(input && { input }),
      maxBuffer: 8 * MIB,
    });
  const data = randomBytes(2 * MIB + 4096);
  t.equal(direct('write', 8192, data.length, data).status, 0);
  t.ok(
    readFileSync(image)
      .subarray(8192, 8192 + data.length)
      .equals(data),
  );
  t.ok(direct('read', 8192, data.length).stdout.equals(data));
  const tested = direct('test', 0, 4096);
  t.same([tested.status, tested.stdout.length], [0, 0]);
  t.match(String(direct('read', 3 * MIB, 2 * MIB).stderr), /^cannot read .*: it is too small/);
  t.match(String(direct('read', 1, 4096).stderr), /Invalid argument/, 'the I/O is direct');
  t.match(String(direct('write', 0, 8192, Buffer.alloc(4096)).stderr), /the input is too short/);
  t.end();
});

/**
 * Tests the agent with a real filesystem on a real block device, to verify that the host's tools behave as the agent
 * expects.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';

const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const skip = missing({ root: true, loopDevices: true });

function run(program: string, ...words: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(program, words, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${program} ${words.join(' ')}: ${stderr.trim()}`);
  return stdout.trim();
}

void t.test(
  'a device is mounted and written to, and stop terminates its users',
  { skip },
  async (t) => {
    const folder = t.testdir();
    const image = join(folder, 'image');
    writeFileSync(image, '');
    truncateSync(image, 16 * 1024 * 1024);
    run('mkfs.ext4', '-q', image);
    const device = run('losetup', '--find', '--show', image);
    const directory = join(folder, 'data');
    t.teardown(() => {
      spawnSync('umount', [directory]);
      spawnSync('losetup', ['--detach', device]);
    });
    const ask = (task: string, more: Readonly<Record<string, string>> = {}): object => {
      const given = { OCF_RESKEY_device: device, OCF_RESKEY_directory: directory, ...more };
      const env = { ...process.env, HA_RSCTMP: join(folder, 'run'), ...given };
      const done = spawnSync(process.execPath, [MAIN, task], { env, encoding: 'utf8' });
      return { code: done.status, said: done.stderr };
    };
    t.match(ask('monitor'), { code: 7, said: '' });
    t.match(ask('start'), { code: 0, said: '' });
    t.match(ask('start'), { code: 0, said: '' });
    t.match(ask('monitor', { OCF_CHECK_LEVEL: '20' }), { code: 0, said: '' });
    t.ok(readdirSync(directory).includes('lost+found'), 'the device is mounted');
    symlinkSync(directory, join(folder, 'link'));
    t.match(ask('monitor', { OCF_RESKEY_directory: join(folder, 'link') }), { code: 0 });

    mkdirSync(join(directory, 'work'));
    const user = spawn('sleep', ['60'], { cwd: join(directory, 'work') });
    const ended = once(user, 'exit');
    await once(user, 'spawn');
    t.match(ask('stop'), { code: 0, said: /ending what uses .*: sleep \(\d+\)/ });
    t.same(await ended, [null, 'SIGTERM']);
    t.match(ask('stop'), { code: 0, said: '' });
    t.match(ask('monitor'), { code: 7, said: '' });
  },
);

/** Tests `holdfast keygen` from the command line. */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { programPath } from '@holdfast/base/test/programs.js';
import t from 'tap';

const MAIN = programPath('holdfast');

function holdfast(...args: readonly string[]): {
  readonly code: number | null;
  readonly said: string;
} {
  const done = spawnSync(process.execPath, [MAIN, ...args], { encoding: 'utf8', timeout: 20_000 });
  return { code: done.status, said: done.stdout + done.stderr };
}

void t.test(
  'a key is created next to the configuration, is private, and is never overwritten',
  (t) => {
    const root = mkdtempSync(join(tmpdir(), 'hf-keygen-'));
    t.teardown(() => {
      rmSync(root, { recursive: true });
    });
    t.match(holdfast('keygen', '--root', root), { code: 74, said: /directory does not exist/ });
    mkdirSync(join(root, 'etc/corosync'), { recursive: true });
    const key = join(root, 'etc/corosync/authkey');
    t.match(holdfast('keygen', '--root', root), { code: 0, said: key });
    t.equal(statSync(key).mode & 0o7777, 0o400);
    t.equal(statSync(key).size, 256);
    const before = readFileSync(key);
    t.match(holdfast('keygen', '--root', root), { code: 108, said: /the file exists/ });
    chmodSync(key, 0o644);
    t.match(holdfast('keygen', '--root', root), { code: 108, said: /mode is 0644.*chmod 0400/ });
    t.same(readFileSync(key), before);
    const named = join(root, 'other');
    t.match(holdfast('keygen', '--file', named), { code: 0, said: named });
    t.equal(statSync(named).mode & 0o7777, 0o400);
    t.end();
  },
);

void t.test('invalid arguments are rejected with a fix', (t) => {
  t.match(holdfast(), { code: 64, said: /no command given; valid commands are keygen/ });
  t.match(holdfast('keygem'), { code: 64, said: /unknown command "keygem"/ });
  t.match(holdfast('keygen', '--fiel', 'x'), { code: 64, said: /fiel/ });
  t.match(holdfast('--help'), { code: 0, said: /mode\s+0400/ });
  t.end();
});

/** Tests the removal of a network interface, in a separate network namespace. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import t from 'tap';

const SCRIPT = fileURLToPath(new URL('support/vanish.js', import.meta.url));

const canUnshare = spawnSync('unshare', ['-rn', 'ip', 'link', 'set', 'lo', 'up']).status === 0;

void t.test(
  'a removed interface is reported, no other address is bound instead, and it is rebound on return',
  {
    skip: !canUnshare && 'needs ip (Debian package iproute2) and leave to make network namespaces',
  },
  (t) => {
    const done = spawnSync('unshare', ['-rn', process.execPath, SCRIPT], {
      encoding: 'utf8',
      timeout: 90_000,
    });
    t.equal(done.status, 0, done.stderr);
    const told = ['0: 1472', '1: 65507', '0: gone', '0: 1472', '0: 1372', '0: gone'];
    t.same(JSON.parse(done.stdout || '[]'), told);
    t.end();
  },
);

import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import t from 'tap';
import {
  protectFromOomKiller,
  resourcesCgroup,
  spawnUnprotected,
} from '#src/process/protection.js';

const ADJUSTMENT = '/proc/self/oom_score_adj';

void t.test('a child does not inherit the protection from the OOM killer', async (t) => {
  // Without CAP_SYS_RESOURCE, a process can lower its adjustment only as far as it has raised it.
  writeFileSync(ADJUSTMENT, '1000');
  protectFromOomKiller(999);
  t.equal(await text(spawnUnprotected(() => spawn('cat', [ADJUSTMENT])).stdout), '1000\n');
  t.equal(readFileSync(ADJUSTMENT, 'utf8'), '999\n');
  t.throws(() => spawnUnprotected(() => spawn('\0')));
  t.equal(readFileSync(ADJUSTMENT, 'utf8'), '999\n', 'the protection returns after an error');
});

void t.test('agents change their cgroup only under the packaged unit', (t) => {
  t.equal(
    resourcesCgroup('0::/system.slice/holdfast.service\n'),
    '/sys/fs/cgroup/system.slice/holdfast-resources.service',
  );
  t.equal(resourcesCgroup('0::/user.slice/session-1.scope\n'), undefined);
  t.equal(resourcesCgroup('0::/system.slice/holdfast-resources.service\n'), undefined);
  t.equal(resourcesCgroup('1:name=systemd:/system.slice/holdfast.service\n'), undefined);
  t.end();
});

/** Which processes `crm ra test` takes for a service's, and so kills. */
import { spawn } from 'node:child_process';
import { utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createStandaloneRunner } from '@holdfast/runners';
import t from 'tap';

void t.test('a pid file names a process only if that began before it was written', (t) => {
  const root = t.testdir();
  const runner = createStandaloneRunner(root, root);
  const child = spawn('sleep', ['600'], { cwd: '/', stdio: 'ignore' });
  t.teardown(() => child.kill());
  const found = (): readonly number[] => runner.processesOf('pid-file-test').map(({ pid }) => pid);
  const path = join(root, 'run/resource-agents/pid-file-test.pid');
  writeFileSync(path, `${child.pid ?? 0}\n`);
  t.same(found(), [child.pid]);
  const before = new Date(Date.now() - 60_000);
  utimesSync(path, before, before);
  t.same(found(), []);
  t.end();
});

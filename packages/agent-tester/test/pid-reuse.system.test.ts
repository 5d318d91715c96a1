/** Tests that a process that reuses the PID of a dead service is not mistaken for the service. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { createStandaloneRunner } from '@holdfast/runners';
import t from 'tap';
import { startProcessNumbered } from '#src/pid-reuse.js';

void t.test(
  'a PID file identifies only the original process',
  { skip: missing({ root: true }) },
  async (t) => {
    const root = t.testdir();
    const runner = createStandaloneRunner(root, root);
    const found = (): readonly number[] =>
      runner.processesOf('pid-file-test').map(({ pid }) => pid);
    const service = spawn('sleep', ['600'], { cwd: '/', stdio: 'ignore' });
    const { pid = 0 } = service;
    writeFileSync(join(root, 'run/resource-agents/pid-file-test.pid'), `${pid}\n`);
    t.same(found(), [pid]);
    t.equal(await startProcessNumbered(pid), undefined, 'the PID is in use');

    // Process start times have a resolution of 10 ms.
    await sleep(30);
    service.kill();
    await once(service, 'exit');
    const other = await startProcessNumbered(pid);
    t.ok(existsSync(`/proc/${pid}`), 'another process has the PID');
    t.same(found(), []);
    other?.end();
    await eventually('the other process exits', () => !existsSync(`/proc/${pid}`));
  },
);

/** The number of a dead service goes to another process, which is not taken for the service. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { createStandaloneRunner } from '@holdfast/runners';
import t from 'tap';
import { startProcessNumbered } from '#src/process-number.js';

void t.test(
  'a pid file names its first process only',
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
    t.equal(await startProcessNumbered(pid), undefined, 'the number is taken');

    // Start times count in hundredths of a second.
    await sleep(30);
    service.kill();
    await once(service, 'exit');
    const other = await startProcessNumbered(pid);
    t.ok(existsSync(`/proc/${pid}`), 'another process has it');
    t.same(found(), []);
    other?.end();
    await eventually('the other process exits', () => !existsSync(`/proc/${pid}`));
  },
);

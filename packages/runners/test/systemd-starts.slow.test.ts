import { execFileSync } from 'node:child_process';
import { open, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { mock } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import t from 'tap';
import { fakeSystemd } from './fake-systemd.ts';
import { harness } from './support.ts';

void t.test("a start that is still reading its unit shares another's reload", async (t) => {
  const systemd = fakeSystemd();
  const h = harness({ unitFolder: systemd.unitFolder });
  t.teardown(() => h.close().finally(systemd.close));
  systemd.set('early.service', 'not-found', 'inactive');
  // The query for the first unit blocks until this pipe is closed.
  const path = join(dirname(systemd.unitFolder), 'early.service/more');
  execFileSync('mkfifo', [path]);
  const early = h.run(h.op('systemd:early', 'start'));
  const pipe = await open(path, 'w');
  const late = h.run(h.op('systemd:late', 'start'));
  await setImmediate();
  await rm(path);
  mock.timers.enable({ apis: ['setTimeout'] });
  await Promise.all([pipe.close(), early, late]).finally(() => {
    mock.timers.reset();
  });
  t.equal(systemd.calls().filter((call) => call === 'daemon-reload').length, 1);
});

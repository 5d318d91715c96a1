import { existsSync, mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import t from 'tap';
import { removeRunTimeState } from '#src/ocf/run-time-state.js';

const AN_HOUR_AGO = Date.now() / 1000 - 3600;

void t.test(
  'a simulated boot removes the run-time files of the service and keeps all others',
  (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-run-'));
    t.teardown(() => {
      rmSync(directory, { recursive: true, force: true });
    });
    const write = (path: string, text: string): void => {
      mkdirSync(dirname(join(directory, path)), { recursive: true });
      writeFileSync(join(directory, path), text);
    };
    const gone = ['web.pid', 'web/pid', 'web/role', 'web-sign/anything', 'deep/er/sign.pid'];
    const left = ['other.pid', 'other/role', 'beside', 'old/pid', 'web/old'];
    for (const path of ['web.pid', 'web/pid', 'old/pid']) write(path, '71\n');
    for (const path of ['web/role', 'web/old', 'web-sign/anything', 'beside']) write(path, 'leads');
    write('other.pid', '710\n');
    write('other/role', '17 71');
    write('deep/er/sign.pid', '');
    for (const path of ['old/pid', 'web/old'])
      utimesSync(join(directory, path), AN_HOUR_AGO, AN_HOUR_AGO);
    removeRunTimeState({
      ...{ directory: directory, pids: [71], sinceMs: Date.now() - 60_000 },
      isNamed: (name) => name.includes('sign'),
    });
    t.same(
      gone.filter((path) => existsSync(join(directory, path))),
      [],
    );
    t.same(
      left.filter((path) => !existsSync(join(directory, path))),
      [],
    );
    t.end();
  },
);

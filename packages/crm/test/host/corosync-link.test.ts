import { lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { restoreCorosyncConf } from '#src/host/corosync-link.js';

void t.test("a rollback leaves no link at Corosync's path", async (t) => {
  const cases = [
    ['the replaced file is restored', { 'corosync.conf.before-holdfast': 'old' }, {}, 'old'],
    ["Holdfast's file is copied", {}, { 'corosync.conf': 'own' }, 'own'],
    ['a dangling link is removed', {}, {}, undefined],
  ] as const;
  for (const [name, kept, holdfast, expected] of cases) {
    const link = t.fixture('symlink', '../holdfast/corosync.conf');
    const root = t.testdir({ etc: { holdfast, corosync: { ...kept, 'corosync.conf': link } } });
    await restoreCorosyncConf(root);
    const path = join(root, 'etc/corosync/corosync.conf');
    const found = lstatSync(path, { throwIfNoEntry: false });
    t.equal(found && (found.isFile() ? readFileSync(path, 'utf8') : 'a link'), expected, name);
  }
});

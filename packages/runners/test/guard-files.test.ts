/** Tests that a guard's text is compared again whenever its file changes. */
import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ok } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { isSettled } from '#src/preflight/file-versions.js';
import { GUARD_DROP_IN, UnitGuardFiles } from '#src/systemd/guards/files.js';

const UNIT = 'web.service';

void t.test('a guard that was intact is repaired after an edit or a removal', async (t) => {
  const root = t.testdir();
  const files = new UnitGuardFiles(root);
  const path = join(root, 'etc/systemd/system', `${UNIT}.d`, GUARD_DROP_IN);
  const survey = async (): Promise<unknown> => {
    await files.list();
    return files.write(UNIT);
  };
  t.same(await survey(), ok(true));
  const text = readFileSync(path, 'utf8');
  const damages = {
    'an edit of the same size': () => {
      writeFileSync(path, text.replace('Condition', '#ondition'));
    },
    'a removal': () => {
      rmSync(path);
    },
  };
  for (const [name, damage] of Object.entries(damages)) {
    await eventually('the file has settled', () => isSettled(statSync(path)));
    t.same([await survey(), await survey()], [ok(false), ok(false)]);
    damage();
    t.same(await survey(), ok(true), name);
    t.equal(readFileSync(path, 'utf8'), text);
  }
});

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import t from 'tap';
import { loadShellPreferences, replaceCoreValues } from '#src/core/preferences.js';
import { shellFor } from '../support/crm.js';

void t.test('options are changed, shown, and saved for the next session', async (t) => {
  const home = mkdtempSync(join(tmpdir(), 'holdfast-options-'));
  process.env['XDG_CONFIG_HOME'] = home;
  t.teardown(() => {
    rmSync(home, { recursive: true });
  });
  const first = await shellFor({ path: '/nowhere/there' });
  t.equal(await first.run('options manage-children never'), 0);
  t.equal(first.place.shell.managesChildren, false);
  t.equal(await first.run('options set wait yes'), 0);
  const path = join(home, 'crm/crm.conf');
  t.equal(readFileSync(path, 'utf8'), '[core]\nmanage_children = never\nwait = yes\n');

  const second = await shellFor({ path: '/nowhere/there' });
  loadShellPreferences(second.place.shell);
  t.equal(second.place.shell.waits, true);
  await second.run('options wait');
  await second.run('options show manage-children');
  t.equal(second.said.out, 'yes\nnever\n');
  t.equal(
    await second.run('options sort-elements no'),
    0,
    'accepted for compatibility with old scripts',
  );
  t.equal(await second.run('options wiat no'), 1);
  t.equal(await second.run('options wait perhaps'), 1);
  t.match(
    second.said.err,
    /unknown option wiat\. Did you mean wait\?[^]*wait must be yes or no, not "perhaps"/,
  );
  t.equal(await second.run('options reset'), 0);
  t.equal(second.place.shell.waits, false);
});

void t.test('other content of crm.conf is preserved', (t) => {
  const before = '# mine\n[core]\nuser = hacluster\nwait = no\n\n[color]\nerror = red\n';
  const after = '# mine\n[core]\nwait = yes\nuser = hacluster\n\n[color]\nerror = red\n';
  t.equal(replaceCoreValues(before, new Map([['wait', 'yes']])), after);
  t.equal(
    replaceCoreValues('[color]\n', new Map([['wait', 'no']])),
    '[color]\n[core]\nwait = no\n',
  );
  t.end();
});

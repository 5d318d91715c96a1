/** Tests that editing a displayed configuration loses nothing and never stores a secret mask. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ok, SECRET_MASK } from '@holdfast/base';
import { emptyCib, formatXml } from '@holdfast/cib';
import { showComment } from '@holdfast/crm-language';
import { ShellHistory } from '#src/core/terminal/history.js';
import t from 'tap';
import { shellFor } from '../../support/crm.js';
import { fakeDaemon, withNodes } from '../../support/fake-daemon.js';

void t.test('a group edited as XML keeps its members, and masks are not stored', async (t) => {
  const daemon = await fakeDaemon(t, withNodes(emptyCib(), 'haone'));
  const questions: string[] = [];
  let change: (text: string) => string = (text) => text.replace('value="one"', 'value="two"');
  const shell = await shellFor(daemon, false, '/', {
    edit: (text) => Promise.resolve(ok(change(text))),
    confirm: (question) => {
      questions.push(question);
      return Promise.resolve(false);
    },
  });
  t.teardown(() => shell.place.shell.client?.close());
  for (const line of [
    'configure',
    'primitive a ocf:pacemaker:Dummy params fake=one passwd=tea',
    'primitive b ocf:pacemaker:Dummy',
    'group g a b',
    'commit',
    'edit xml g',
    'commit',
  ])
    t.equal(await shell.run(line), 0, `${line}: ${shell.said.err}`);
  const stored = formatXml(daemon.cib);
  t.match(stored, /<group id="g">[^]*<primitive id="a"[^]*value="two"[^]*<primitive id="b"/);
  t.match(stored, 'value="tea"');
  t.strictSame(questions, [], 'a script is not prompted before a commit');

  change = (text) => text.replace('value="tea"', `value="${SECRET_MASK}"`);
  await shell.run('edit xml g');
  await shell.run('commit');
  t.notMatch(formatXml(daemon.cib), SECRET_MASK);
  t.match(formatXml(daemon.cib), 'value="tea"');

  shell.files.set('masked.xml', stored.replace('value="tea"', `value="${SECRET_MASK}"`));
  t.equal(await shell.run('load xml replace masked.xml'), 1);
  t.match(
    shell.said.err,
    'masked.xml: secrets in this file are masked, as in the output of "show"',
  );
});

void t.test('a trailing backslash in a comment does not continue the line', (t) => {
  t.equal(showComment(' one\\\n two\\\\ \n three'), '# one\n# two\n# three\n');
  t.end();
});

void t.test('lines that may contain a secret are not saved in the history', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-history-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true });
  });
  const path = join(directory, 'history');
  const history = new ShellHistory(path);
  const kept = ['status', 'corosync set totem.token 3000'];
  for (const line of [
    ...kept,
    'configure primitive a Dummy params passwd=tea',
    'resource param web set password tea',
    'configure alert a /x to https://example.org/hook/tea',
    'corosync set totem.key tea',
  ])
    history.add(line);
  t.equal(readFileSync(path, 'utf8'), kept.map((line) => `${line}\n`).join(''));
  t.end();
});

/** Tests changing the configuration with an editor, a filter program, or a file with many objects. */
import { ok, type Result } from '@holdfast/base';
import { emptyCib } from '@holdfast/cib';
import { cibSectionElements, findCrmObject } from '@holdfast/crm-language';
import t, { type Test } from 'tap';
import { filterText } from '#src/core/external-programs.js';
import { type InProcess, shellFor } from '../../support/crm.js';
import { type FakeDaemon, fakeDaemon, withNodes } from '../../support/fake-daemon.js';

type Changer = (text: string) => string;

/** Opens a shell whose editor is a function and whose filters are real programs. */
async function open(
  t: Test,
  edit: Changer = (text) => text,
): Promise<{ readonly daemon: FakeDaemon; readonly shell: InProcess }> {
  const daemon = await fakeDaemon(t, withNodes(emptyCib(), 'haone'));
  const shell = await shellFor(daemon);
  const io = {
    ...shell.place.shell.io,
    filter: filterText,
    edit: (text: string): Promise<Result<string, string>> => Promise.resolve(ok(edit(text))),
  };
  Object.assign(shell.place.shell, { io });
  t.teardown(() => shell.place.shell.client?.close());
  await shell.run('configure');
  for (const line of [
    'primitive a Dummy params fake=1',
    'primitive b Dummy',
    'primitive c Dummy',
    'group g a b',
    'clone k g',
    'location l k 100: haone',
    'commit',
  ])
    t.equal(await shell.run(line), 0, shell.said.err);
  return { daemon, shell };
}

async function shown(shell: InProcess, ...words: readonly string[]): Promise<string> {
  shell.said.out = '';
  await shell.run(`show ${words.join(' ')}`);
  return shell.said.out;
}

void t.test('a filter can change, add and delete objects', async (t) => {
  const { shell } = await open(t);
  t.equal(await shell.run("filter 'sed s/fake=1/fake=2/' a"), 0, shell.said.err);
  t.match(await shown(shell, 'a'), 'fake=2');
  t.equal(await shell.run('filter \'sed "/group/s/a b/b c/"\''), 0, shell.said.err);
  t.equal(await shown(shell, 'g'), 'group g b c\n', 'a group inside a clone is changed');
  t.equal(await shown(shell, 'k', 'l'), 'clone k g\nlocation l k 100: haone\n');
  t.equal(await shell.run('filter \'sed "/^clone/d"\''), 0, shell.said.err);
  t.match(shell.said.err, 'constraint l was deleted along with k');
  t.equal(await shown(shell, 'g'), 'group g b c\n', 'the group of a deleted clone is kept');
  t.equal(await shell.run("filter 'echo clone n c; echo primitive c Dummy' c"), 1);
  t.match(shell.said.err, 'c is already in g');
  t.equal(await shell.run("filter 'exit 3' a"), 1);
  t.match(shell.said.err, 'exit 3: exited with code 3');
  t.equal(await shell.run('commit'), 0, shell.said.err);
});

void t.test('group members can be swapped in one edit', async (t) => {
  const { shell } = await open(t);
  await shell.run('group h c');
  t.equal(
    await shell.run('filter \'sed "/group g/s/a b/c b/;/group h/s/c/a/"\''),
    0,
    shell.said.err,
  );
  t.equal(await shown(shell, 'g', 'h'), 'group g c b\ngroup h a\n');
});

void t.test('errors in edited text are reported by line and change nothing', async (t) => {
  const { daemon, shell } = await open(t, (text) => `${text}primitive d Dumy\nprimtive e Dummy\n`);
  const before = JSON.stringify(daemon.cib);
  t.equal(await shell.run('edit a'), 1);
  t.match(shell.said.err, /line 4: unknown object type "primtive"/);
  await shell.run('commit');
  t.equal(JSON.stringify(daemon.cib), before);
});

void t.test('the editor is reopened with the errors until the text is valid', async (t) => {
  const seen: string[] = [];
  const { shell } = await open(t, (text) => {
    seen.push(text);
    return seen.length === 1
      ? text.replace('fake=1', 'fakke=1')
      : text.replace('fakke=1', 'fake=5');
  });
  const io = { ...shell.place.shell.io, confirm: () => Promise.resolve(true) };
  Object.assign(shell.place.shell, { io });
  t.equal(await shell.run('edit a'), 0, shell.said.err);
  t.match(seen[1], /^#! a: .* has no parameter fakke\. Did you mean fake\?\nprimitive a /);
  t.equal(await shown(shell, 'a'), 'primitive a Dummy \\\n\tparams fake=5\n');
});

void t.test('a file may refer to objects that it defines later', async (t) => {
  const { daemon, shell } = await open(t);
  shell.files.set('f', '# both\ngroup n x y\nprimitive y Dummy\nprimitive x Dummy\n');
  t.equal(await shell.run('load update f'), 0, shell.said.err);
  t.equal(await shown(shell, 'n'), '# both\ngroup n x y\n');
  const xml =
    '<cib><configuration><resources><primitive id="a" class="ocf" provider="heartbeat" type="Dummy"/></resources><rsc_defaults><meta_attributes id="d"><nvpair id="d-p" name="priority" value="1"/></meta_attributes></rsc_defaults></configuration></cib>';
  shell.files.set('x', xml);
  t.equal(await shell.run('load xml update x'), 0, shell.said.err);
  t.equal(await shown(shell, 'a', 'd'), 'primitive a Dummy\nrsc_defaults d: \\\n\tpriority=1\n');
  t.equal(await shell.run('commit'), 0, shell.said.err);
  t.equal(cibSectionElements(daemon.cib, 'resources').length, 3, 'the clone, the group, and c');
  t.ok(findCrmObject(daemon.cib, 'b'), 'objects that are not in the file are kept');
});

void t.test('a commit asks for no confirmation if no running service is affected', async (t) => {
  const { daemon, shell } = await open(t);
  const asked: string[] = [];
  const io = {
    ...shell.place.shell.io,
    confirm: (question: string): Promise<boolean> => {
      asked.push(question);
      return Promise.resolve(false);
    },
  };
  Object.assign(shell.place.shell, { io });
  for (const line of ['property stonith-enabled=false no-quorum-policy=ignore', 'commit'])
    await shell.run(line);
  t.same(asked, [], 'no confirmation is requested if nothing is running');
  t.ok(findCrmObject(daemon.cib, 'a'));
});

/** Tests how a rejected line affects its script, and that extra arguments are rejected. */
import { cibSectionElements } from '@holdfast/crm-language';
import t from 'tap';
import { configureLevel } from '#src/commands/configure/level.js';
import { runScript } from '#src/core/run.js';
import { crm, shellFor } from '../support/crm.js';
import { fakeDaemon } from '../support/fake-daemon.js';

void t.test(
  'a script with an invalid line changes nothing, unless --keep-good is given',
  async (t) => {
    const daemon = await fakeDaemon(t);
    const ids = (): readonly (string | undefined)[] =>
      cibSectionElements(daemon.cib, 'resources').map(({ attributes }) => attributes['id']);
    const script = '# why it is here\nprimitive a Dummy\nprimtive b Dummy\nprimitive c Dummy\n';
    const refused = await crm(daemon, ['configure'], script);
    t.equal(refused.code, 1);
    t.match(refused.err, /^ERROR: line 3: .*Did you mean primitive\?/m);
    t.match(refused.err, 'nothing was committed because line 3 failed');
    t.same(ids(), []);
    const midway = await crm(daemon, ['configure'], `${script}commit\nprimitive d Dummy\n`);
    t.equal(midway.code, 1);
    t.same(ids(), [], 'lines after a failed commit are not committed either');
    t.equal((await crm(daemon, ['--keep-good', 'configure'], script)).code, 1);
    t.same(ids(), ['a', 'c'], 'the valid lines are committed at the end of input');
    t.match(
      (await crm(daemon, ['configure', 'show', 'a'])).out,
      '# why it is here\nprimitive a Dummy\n',
    );
  },
);

void t.test('any failed command prevents a script from being committed', async (t) => {
  const daemon = await fakeDaemon(t);
  const configure = configureLevel;
  const before = daemon.cib;
  for (const line of [
    'verify c',
    'show nothing',
    'save /nowhere/there',
    'graph /nowhere/there',
    'get_property nothing',
    'simulate score',
    'history often',
    'diff nothing',
    'schema pacemaker-0.1',
    'edit',
    'filter false',
    'help nothing',
    'cd nothing',
    'ra info nothing',
  ]) {
    const { place, said } = await shellFor(daemon);
    const script = `primitive a Dummy\n${line}\nprimitive b Dummy\n`;
    t.equal(await runScript(place, script, configure), 1, line);
    t.match(said.err, 'nothing was committed because line 2 failed', line);
    t.equal(daemon.cib, before, line);
    place.shell.client?.close();
  }
});

void t.test('extra arguments are rejected without side effects', async (t) => {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon, true);
  for (const line of ['primitive a Dummy params fake=1', 'primitive b Dummy', 'group g a'])
    t.equal(await shell.run(`configure ${line}`), 0, shell.said.err);
  const before = daemon.cib;
  await shell.run('configure');
  for (const line of [
    'up g a b',
    'cd / resource',
    'quit now',
    'ls g',
    'help show g a',
    'set a.fake 2 3',
    'modgroup g add b after a c',
    'modgroup g add b before a c',
    'modgroup g remove a b',
    'load update file other',
    'erase nods',
    'erase nodes all',
    'refresh a',
    'commit a',
  ]) {
    shell.said.err = '';
    t.not(await shell.run(line), 0, line);
    t.match(shell.said.err, /^ERROR: /, line);
    t.equal(shell.place.level.name, 'configure', line);
    t.equal(shell.place.isOver, false, line);
  }
  await shell.run('modgroup g ad b after a');
  t.match(
    shell.said.err,
    'expected modgroup GROUP add RESOURCE',
    'a misspelled keyword is not reported as an extra argument',
  );
  t.equal(await shell.run('up'), 0);
  t.equal(daemon.cib, before);
  for (const line of ['node status haone hatwo', 'options save all', 'options wait no 1'])
    t.equal(await shell.run(line), 64, line);
  shell.place.shell.client?.close();
});

void t.test('a suggestion is made only if it resembles the input', async (t) => {
  const shell = await shellFor(await fakeDaemon(t));
  for (const [line, said] of [
    ['configure show t', 'object t does not exist.\n'],
    ['configure delete l2', 'object l2 does not exist.\n'],
    ['configure show haon', 'object haon does not exist. Did you mean haone?\n'],
  ] as const) {
    shell.said.err = '';
    t.equal(await shell.run(line), 1, line);
    t.equal(shell.said.err, `ERROR: ${said}`, line);
  }
  shell.place.shell.client?.close();
});

void t.test('unsupported crmsh commands suggest an alternative', async (t) => {
  const shell = await shellFor(await fakeDaemon(t));
  for (const [line, instead] of [
    ['history session list', 'crm report'],
    ['configure template', 'crm configure load update'],
    ['configure rsctest web', 'crm ra validate'],
    ['cluster crash_test --kill-sbd', 'crm fence drill'],
  ] as const) {
    shell.said.err = '';
    t.equal(await shell.run(line), 1, line);
    t.match(shell.said.err, instead, line);
  }
  shell.place.shell.client?.close();
});

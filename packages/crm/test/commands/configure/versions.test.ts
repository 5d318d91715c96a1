/** Tests listing, comparing and restoring earlier configurations. */
import { emptyCib, firstChild, type XmlElement } from '@holdfast/cib';
import { findCrmObject } from '@holdfast/crm-language';
import t, { type Test } from 'tap';
import { crm, shellFor } from '../../support/crm.js';
import { type FakeDaemon, fakeDaemon, withNodes, withStatus } from '../../support/fake-daemon.js';

const WEB = 'primitive web ocf:heartbeat:IPaddr2 params ip=10.0.1.7 nic=eth0';

/** Sets the daemon's stored configuration versions, newest first. */
function keepVersions(daemon: FakeDaemon, ...cibs: readonly XmlElement[]): void {
  daemon.versions = cibs.map((cib, index) => ({
    cib,
    record: {
      name: String(cibs.length - index),
      version: `0.${cibs.length - index}.0`,
      at: 'Mon Dec 21 13:54:44 2026',
      user: 'ann',
      node: 'haone',
      words: index === 0 ? 'configure primitive web' : '',
      isCurrent: index === 0,
    },
  }));
}

async function changed(t: Test): Promise<{ readonly daemon: FakeDaemon }> {
  const daemon = await fakeDaemon(t, withNodes(emptyCib(), 'haone', 'hatwo'));
  const shell = await shellFor(daemon);
  t.equal(await shell.runCommand('configure', ...WEB.split(' ')), 0, shell.said.err);
  const before = daemon.cib;
  t.equal(await shell.runCommand('resource', 'param', 'web', 'set', 'ip', '10.0.1.8'), 0);
  t.equal(await shell.runCommand('configure', 'primitive', 'log', 'ocf:heartbeat:Dummy'), 0);
  keepVersions(daemon, daemon.cib, before, withNodes(emptyCib(), 'haone', 'hatwo'));
  return { daemon };
}

void t.test('history shows who changed what, when and where', async (t) => {
  const { daemon } = await changed(t);
  const shell = await shellFor(daemon);
  t.equal(await shell.runCommand('configure', 'history', '2'), 0, shell.said.err);
  t.same(shell.said.out.split('\n'), [
    '3  Mon Dec 21 13:54:44 2026 by ann on haone (current): configure primitive web',
    '2  Mon Dec 21 13:54:44 2026 by ann on haone',
    '1 more: history 3',
    '',
  ]);
  const [last] = daemon.versions;
  if (last === undefined) throw new Error('there are three');
  const words = 'configure primitive web; '.repeat(100);
  daemon.versions = [{ ...last, record: { ...last.record, words } }];
  for (const [columns, io] of [
    [160, {}],
    [60, { size: () => ({ columns: 60, rows: 24 }) }],
  ] as const) {
    const narrow = await shellFor(daemon, false, '/', io);
    await narrow.runCommand('configure', 'history');
    t.match(narrow.said.out, /^3 {2}Mon .*…\n$/);
    t.equal(narrow.said.out.length, columns + 1);
  }
});

void t.test('history --json lists all versions', async (t) => {
  const { daemon } = await changed(t);
  const machine = await shellFor(daemon);
  await machine.runCommand('configure', 'history', '--json');
  t.match(JSON.parse(machine.said.out), [
    { name: '3', user: 'ann' },
    { name: '2' },
    { version: '0.1.0' },
  ]);
});

void t.test('a diff is shown line by line in crm syntax', async (t) => {
  const { daemon } = await changed(t);
  const shell = await shellFor(daemon);
  t.equal(await shell.runCommand('configure', 'diff', '2'), 0, shell.said.err);
  t.same(shell.said.out.split('\n'), [
    '+primitive log Dummy',
    ' primitive web IPaddr2 \\',
    '-\tparams ip=10.0.1.7 nic=eth0',
    '+\tparams ip=10.0.1.8 nic=eth0',
    '',
  ]);
  const back = await shellFor(daemon);
  await back.runCommand('configure', 'diff', '3', '1');
  t.match(
    back.said.out,
    /^-primitive log .*\n-primitive web/,
    'any two versions can be compared, in either direction',
  );
  const machine = await shellFor(daemon);
  await machine.runCommand('configure', 'diff', '2', '--json');
  t.match(JSON.parse(machine.said.out), [
    { id: 'log', before: null },
    { id: 'web', after: /8/ },
  ]);
  t.equal(await machine.runCommand('configure', 'diff', '9'), 1);
  t.match(machine.said.err, /no version "9"/);
});

void t.test('a changed password appears in the diff, but is masked', async (t) => {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon);
  const agent = ['ocf:pacemaker:Dummy', 'params'];
  await shell.runCommand('configure', 'primitive', 'a', ...agent, 'passwd=one1');
  keepVersions(daemon, daemon.cib);
  await shell.runCommand('resource', 'param', 'a', 'set', 'passwd', 'two2');
  t.equal(await shell.runCommand('configure', 'diff', '1'), 0, shell.said.err);
  t.match(shell.said.out, /-\tparams passwd="\*{6}"\n\+\tparams passwd="\*{6}"\n$/);
  t.notMatch(shell.said.out, /one1|two2/);
});

void t.test('a commit can wait for confirmation, and records its commands', async (t) => {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon);
  const changes = (): unknown =>
    daemon.asked.filter(({ method }) => method === 'cib.change').map(({ params }) => params);
  await shell.run('configure');
  t.equal(await shell.run('commit confirmed 5m'), 1);
  t.match(shell.said.err, /there are no changes to commit/);
  await shell.run('primitive a ocf:pacemaker:Dummy params passwd=open-sesame');
  await shell.run('show');
  await shell.run('primitive b Dummy');
  t.equal(await shell.run('commit confirmed soon'), 64);
  t.same(changes(), []);
  t.equal(await shell.run('commit confirmed 5m'), 0, shell.said.err);
  const words =
    'configure primitive a ocf:pacemaker:Dummy params passwd=******; configure primitive b Dummy';
  t.match(changes(), [{ words, confirmWithinMs: 300_000 }]);
  t.equal(await shell.run('confirm'), 1);
  t.match(shell.said.err, /no change is awaiting confirmation/);
  daemon.isUnconfirmed = true;
  const { epoch } = daemon;
  t.equal(await shell.run('confirm'), 0);
  t.equal(await shell.run('commit'), 0, 'a plain commit also confirms');
  t.equal(daemon.epoch, epoch + 2);
  await shell.run('up');
  await shell.run('resource param a set passwd other1');
  t.match(changes(), [{ words }, { words: 'resource param a set passwd ******' }]);
});

void t.test('a mistyped "commit confirmed" does not result in a permanent commit', async (t) => {
  const daemon = await fakeDaemon(t);
  for (const [slip, ...words] of [
    ['commit confirmd 5m'],
    ['commit confirmed 5x', '--keep-good'],
    ['commit confirmed', '--force'],
  ] as const) {
    const script = `primitive a Dummy\n${slip}\nshow\n`;
    const { code, err } = await crm(daemon, [...words, 'configure'], script);
    t.equal(code, 1, slip);
    t.match(err, 'nothing was committed because line 2 failed', slip);
    t.notOk(findCrmObject(daemon.cib, 'a'), slip);
  }
});

const ONLINE = ['haone', 'hatwo']
  .map(
    (name, index) =>
      `<node_state id="${index + 1}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member"/>`,
  )
  .join('');

void t.test('revert restores an earlier version and shows its effects first', async (t) => {
  const { daemon } = await changed(t);
  const shell = await shellFor(daemon);
  await shell.runCommand('configure', 'property', 'stonith-enabled=false');
  const before = daemon.cib;
  keepVersions(daemon, before);
  await shell.runCommand('configure', 'delete', 'log');
  daemon.cib = withStatus(daemon.cib, `<status>${ONLINE}</status>`);
  t.equal(await shell.runCommand('configure', 'revert', '1'), 0, shell.said.err);
  t.same(firstChild(daemon.cib, 'configuration'), firstChild(before, 'configuration'));
  t.match(shell.said.out, /The cluster will then:\n {2}start log \(hatwo\)/);
  const again = await shellFor(daemon);
  t.equal(await again.runCommand('configure', 'revert', '1'), 0);
  t.match(again.said.err, /version 1 is identical to the current configuration/);
});

/** Tests changes to shadow copies of the configuration. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fail } from '@holdfast/base';
import { missing } from '@holdfast/base/test/needs.js';
import { emptyCib, formatXml } from '@holdfast/cib';
import { findCrmObject } from '@holdfast/crm-language';
import t from 'tap';
import { runHostProgram } from '#src/host/run-program.js';
import { runScript } from '#src/core/run.js';
import { closeShell } from '#src/core/shell.js';
import { crm, shellFor } from '../support/crm.js';
import { withNodes, withStatus } from '../support/fake-daemon.js';
import { RUNNING } from '../support/guide.js';
import { withCopies } from '../support/cib-copies.js';

void t.test('changes to a shadow copy reach the cluster when it is committed', async (t) => {
  const { daemon, folder, shell, run } = await withCopies(t);
  const other = await shellFor(daemon);
  await run('configure primitive a Dummy params fake=1');
  await run('cib new trial');
  t.equal(
    statSync(join(folder, 'shadow.trial')).mode & 0o777,
    0o600,
    'the file is private because it may contain passwords',
  );
  await run('configure set a.fake 2');
  await run('configure primitive b Dummy');
  await run('node standby haone');
  t.notOk(findCrmObject(daemon.cib, 'b'), 'the cluster is unchanged before the commit');
  t.equal(await shell.run('resource cleanup a'), 3, 'the cluster is not touched');
  t.match(shell.said.err, 'is a copy of the configuration; switch back with "cib use live"');
  t.equal(await other.run('configure primitive c Dummy'), 0);
  other.place.shell.client?.close();

  t.equal(
    await run('cib diff'),
    ` node 1: haone \\
+\tattributes standby=on
 primitive a Dummy \\
-\tparams fake=1
+\tparams fake=2
+primitive b Dummy
-primitive c Dummy
`,
  );
  await run('cib commit');
  t.match(JSON.stringify(findCrmObject(daemon.cib, 'a')), '"value":"2"');
  t.ok(
    findCrmObject(daemon.cib, 'b') && findCrmObject(daemon.cib, 'c'),
    'concurrent changes are kept',
  );
  t.equal(await run('cib diff'), '', 'the copy is updated by the commit');

  t.equal(await run('cib list'), 'trial\n');
  await run('cib delete trial');
  t.same(readdirSync(folder), []);
  await run('configure primitive d Dummy');
  t.ok(
    findCrmObject(daemon.cib, 'd'),
    'after the copy is deleted, commands apply to the cluster again',
  );
});

void t.test('committing a copy with conflicting changes requires force', async (t) => {
  const { daemon, shell, run } = await withCopies(t);
  await run('configure primitive a Dummy params fake=1');
  await run('cib new trial');
  await run('configure set a.fake 2');
  await run('cib use live');
  await run('configure set a.fake 3');
  t.equal(await shell.run('cib commit trial'), 103);
  t.match(JSON.stringify(findCrmObject(daemon.cib, 'a')), '"value":"3"');
  await run('cib commit trial force');
  t.match(JSON.stringify(findCrmObject(daemon.cib, 'a')), '"value":"2"');
});

void t.test(
  'committing a pending draft to a copy with the same version keeps the content of the copy',
  async (t) => {
    const { daemon, shell, run } = await withCopies(t);
    await run('cib new trial');
    await run('configure primitive kept Dummy');
    await run('cib use live');
    daemon.epoch = 1;
    await run('configure');
    await run('primitive a Dummy');
    await run('cib use trial');
    await run('commit');
    t.match(await run('show'), /primitive a Dummy[^]*primitive kept Dummy/);
    t.notOk(findCrmObject(daemon.cib, 'a'), 'the cluster is not touched');

    await run('cib new blank empty');
    await run('cib use live');
    await run('primitive b Dummy');
    await run('cib use blank');
    await run('commit');
    t.equal(
      await run('show type:node'),
      '',
      "an empty copy does not receive the cluster's configuration",
    );

    await run('cib new again');
    await run('primitive c Dummy');
    const other = await shellFor(daemon);
    t.equal(await other.run('configure primitive theirs Dummy'), 0);
    other.place.shell.client?.close();
    await run('cib reset again');
    await run('commit');
    t.match(
      await run('show'),
      /primitive c Dummy[^]*primitive theirs Dummy/,
      'the draft is merged into a copy that was reset',
    );
    t.equal(shell.place.shell.cibFile?.path.endsWith('shadow.again'), true);
  },
);

void t.test('copy names are validated, and runtime commands are rejected in a copy', async (t) => {
  const { daemon, folder, shell, run } = await withCopies(t);
  await run('configure primitive fs_res Dummy');
  daemon.cib = withStatus(daemon.cib, RUNNING);
  for (const [line, words] of [
    ['cib new ../../x', '"../../x" is not a valid name for a copy'],
    ['cib new live', '"live" is not a valid name'],
    ['cib use nothing', 'copy nothing does not exist; create it with "cib new nothing"'],
    ['cib commit', 'no copy is in use: specify one'],
    [
      'cib import nothing.xml',
      'file nothing.xml was not found, and there is no matching scheduler input in',
    ],
  ] as const) {
    shell.said.err = '';
    t.not(await shell.run(line), 0);
    t.match(shell.said.err, words);
  }
  await run('cib new trial');
  t.equal(await shell.run('cib new trial'), 107);
  for (const [line, code] of [
    ['resource restart fs_res', 3],
    ['cluster remove hatwo', 3],
    ['cluster init', 107],
    ['cluster init --from-pacemaker --dry-run', 107],
    ['cluster init --back-to-pacemaker', 107],
  ] as const) {
    shell.said.err = '';
    t.equal(await shell.run(line), code, line);
    t.match(shell.said.err, 'is a copy of the configuration; switch back with "cib use live"');
  }
  await run('configure delete fs_res');
  await run('cib new trial force');
  await run('configure show fs_res');

  writeFileSync(join(folder, 'old.xml'), formatXml(withNodes(emptyCib(), 'haone')));
  await run(`cib import ${join(folder, 'old.xml')}`);
  t.equal(await run('configure show type:node'), 'node 1: haone\n');
  t.equal(await shell.run('cib commit'), 107, 'committing an imported copy requires force');
  await run('cib commit old force');
  t.notOk(findCrmObject(daemon.cib, 'fs_res'));
});

void t.test('a copy whose reset failed cannot revert changes in the cluster', async (t) => {
  const { daemon, folder, shell, run } = await withCopies(t);
  await run('cib new trial');
  await run('cib use live');
  await run('configure primitive a Dummy');
  mkdirSync(join(folder, 'shadow.trial.new'));
  t.equal(await shell.run('cib reset trial'), 1);
  t.match(shell.said.err, 'cannot write the copy');
  t.equal(await shell.run('cib commit trial'), 107);
  t.ok(findCrmObject(daemon.cib, 'a'));
});

void t.test('a script stops without changing the cluster if its copy is unavailable', async (t) => {
  const { daemon, shell, run } = await withCopies(t);
  await run('cib new trial');
  await run('cib use live');
  for (const lines of [
    ['cib new trial', 'configure primitive a Dummy'],
    ['cib', 'use tiral', 'up', 'configure primitive a Dummy'],
    ['configure', 'primitive a Dummy', 'cib new trial', 'primitive b Dummy', 'commit force'],
  ]) {
    shell.said.err = '';
    t.equal(await runScript(shell.place, lines.join('\n'), shell.place.root), 1);
    t.match(shell.said.err, /^ERROR: line \d: the remaining lines were not run/m);
    t.notOk(findCrmObject(daemon.cib, 'a') ?? findCrmObject(daemon.cib, 'b'), lines.join('; '));
  }
  const fresh = ['cib delete none', 'cib new other', 'configure primitive a Dummy', 'cib commit'];
  await runScript(shell.place, fresh.join('\n'), shell.place.root);
  t.ok(findCrmObject(daemon.cib, 'a'), 'other failures do not stop the script');
});

void t.test('committing a copy leaves a pending draft intact', async (t) => {
  const { daemon, shell, run } = await withCopies(t);
  const lastWords = (): unknown =>
    daemon.asked.findLast(({ method }) => method === 'cib.change')?.params;
  await run('cib new trial');
  await run('configure primitive tried Dummy');
  await run('cib use live');
  await run('configure');
  await run('primitive a Dummy');
  await run('cib commit trial');
  t.ok(findCrmObject(daemon.cib, 'tried'));
  t.match(lastWords(), { words: 'cib commit trial' });
  await run('commit');
  t.match(lastWords(), { words: 'configure primitive a Dummy' });

  const lines = ['configure', 'primitive b Dummy', 'nonsense', 'cib commit trial force'];
  await run('up');
  await run('cib use trial');
  await run('configure primitive more Dummy');
  await run('cib use live');
  t.equal(await runScript(shell.place, lines.join('\n'), shell.place.root), 1);
  t.ok(findCrmObject(daemon.cib, 'more'));
  t.match(shell.said.err, 'nothing was committed because line 3 failed');
  t.notOk(findCrmObject(daemon.cib, 'b'), 'the draft with the invalid line is not committed');
});

void t.test(
  'commit confirmed is rejected in a copy, because nothing would roll it back',
  async (t) => {
    const { shell, run } = await withCopies(t);
    await run('cib new trial');
    const lines = ['configure', 'primitive a Dummy', 'commit confirmed 5m'];
    t.equal(await runScript(shell.place, lines.join('\n'), shell.place.root), 1);
    t.match(shell.said.err, 'a copy of the configuration and does not support automatic rollback');
    t.notMatch(await run('configure show'), 'primitive a');
  },
);

void t.test('an agent that could not be checked earlier is checked at commit', async (t) => {
  const { shell, run } = await withCopies(t);
  const { shell: own } = shell.place;
  await run('cib new trial');
  await run('configure');
  closeShell(own);
  own.connecting = Promise.resolve(fail({ code: 'unreachable', message: 'no daemon' }));
  await run('primitive a ocf:heartbeat:Nothing');
  own.connecting = undefined;
  await run('primitive b ocf:heartbeat:Dummy');
  t.equal(await shell.run('commit'), 1);
  t.match(shell.said.err, 'there is no agent ocf:heartbeat:Nothing');
});

void t.test('crm -c, CIB_shadow and CIB_file select a copy', async (t) => {
  const { daemon, folder, run } = await withCopies(t);
  await run('cib new trial');
  await run('configure primitive tried ocf:pacemaker:Dummy');
  process.env['CIB_shadow_dir'] = folder;
  t.teardown(() => {
    for (const name of ['CIB_shadow_dir', 'CIB_shadow', 'CIB_file'])
      Reflect.deleteProperty(process.env, name);
  });
  const shown = async (...words: readonly string[]): Promise<string> => {
    const { out, err } = await crm(daemon, [...words, 'configure', 'show', 'tried']);
    return out + err;
  };
  const tried = 'primitive tried ocf:pacemaker:Dummy\n';
  t.equal(await shown('-c', 'trial'), tried);
  t.match(await shown('-c', 'nothing'), 'copy nothing does not exist');
  process.env['CIB_file'] = join(folder, 'shadow.trial');
  t.equal(await shown(), tried);
  process.env['CIB_shadow'] = 'trial';
  t.equal(await shown(), tried);
});

const skip = missing({ packages: ['pacemaker-cli-utils'] });
void t.test(
  "shadow copies are interchangeable with those of Pacemaker's tools",
  { skip },
  async (t) => {
    const { folder, run } = await withCopies(t);
    await run('cib new trial');
    await run('configure primitive tried ocf:pacemaker:Dummy');
    const tool = (copy: string, name: string, ...words: readonly string[]): string =>
      execFileSync(name, words, {
        encoding: 'utf8',
        env: { ...process.env, CIB_shadow_dir: folder, CIB_shadow: copy },
      });
    t.match(tool('trial', 'cibadmin', '--query'), '<primitive id="tried"');
    tool('theirs', 'crm_shadow', '--batch', '--create-empty', 'theirs');
    t.equal(await run('cib list'), 'theirs\ntrial\n');
    await run('cib use theirs');
    await run('configure property maintenance-mode=true');
    t.match(readFileSync(join(folder, 'shadow.theirs'), 'utf8'), 'maintenance-mode');
  },
);

void t.test('host programs do not inherit the selected shadow copy', async (t) => {
  const names = ['CIB_shadow', 'CIB_shadow_dir', 'CIB_file'];
  t.teardown(() => {
    for (const name of names) Reflect.deleteProperty(process.env, name);
  });
  for (const name of names) process.env[name] = 'trial';
  const { stdout } = await runHostProgram('sh', [
    '-c',
    'echo "$CIB_shadow$CIB_shadow_dir$CIB_file"',
  ]);
  t.equal(stdout, '\n');
});

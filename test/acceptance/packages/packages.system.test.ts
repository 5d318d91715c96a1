/**
 * Tests the output of `npm run package:npm` and `npm run package:deb`. They share one test file because both rebuild
 * the bundle in `build` if the sources have changed.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { agentOfReadme, NpmProject, runBuildProgram } from './npm-project.ts';

const project = new NpmProject();
t.teardown(() => {
  project.remove();
});

void t.test('both npm packages install without a registry', (t) => {
  const folder = join(project.folder, 'tarballs');
  const made = runBuildProgram('package-npm.mjs', ['--to', folder]).trim().split('\n');
  const tarballs = made.filter((line) => line.endsWith('.tgz'));
  t.equal(tarballs.length, 2);
  project.install(tarballs, ['--offline']);
  t.end();
});

void t.test('the programs in the holdfast package run', (t) => {
  const bin = join(project.folder, 'node_modules/.bin');
  t.match(project.run(join(bin, 'crm'), ['--version']), /^\d+\.\d+\.\d+/);
  t.match(project.run(join(bin, 'holdfastd'), ['--help']), /--root DIR/);
  project.run(join(bin, 'holdfast'), ['keygen', '--file', 'authkey']);
  t.equal(statSync(join(project.folder, 'authkey')).mode & 0o777, 0o400);
  t.end();
});

void t.test('the example agent from the README runs', (t) => {
  const agent = project.write('notice.mjs', agentOfReadme());
  const file = join(project.folder, 'notice.txt');
  const env = { OCF_RESOURCE_INSTANCE: 'notice', OCF_RESKEY_file: file, OCF_ROOT: project.folder };
  const act = (action: string): string => project.run(process.execPath, [agent, action], env);
  t.match(act('meta-data'), /<parameter name="file" required="1"/);
  act('start');
  t.equal(readFileSync(file, 'utf8'), 'served here');
  act('monitor');
  act('stop');
  t.notOk(existsSync(file));
  t.throws(() => act('monitor'), /^exit code 7/);
  t.end();
});

const folder = mkdtempSync(join(tmpdir(), 'holdfast-deb-test-'));
t.teardown(() => {
  rmSync(folder, { recursive: true, force: true });
});

const run = (command: string, args: readonly string[]): string =>
  execFileSync(command, args, { encoding: 'utf8' });

function makePackage(to: string): string {
  const args = ['--only', 'holdfast', '--to', join(folder, to)];
  return runBuildProgram('package-deb.mjs', args).trim();
}

void t.test(
  'the Debian package holdfast',
  { skip: missing({ packages: ['dpkg', 'systemd'] }) },
  (t) => {
    const made = makePackage('one');
    const unpacked = join(folder, 'unpacked');
    run('dpkg-deb', ['--extract', made, unpacked]);

    void t.test('is owned by root, and its commands run after unpacking', (t) => {
      const files = run('dpkg-deb', ['--contents', made]).trim().split('\n');
      t.same(
        files.filter((line) => !/^\S+ root\/root /.test(line)),
        [],
      );
      const hasCurrent = files.some((line) => /\/holdfast\/current( |$)/.test(line));
      t.notOk(
        hasCurrent,
        'otherwise a daemon could start from files that the next upgrade changes',
      );
      run(join(unpacked, 'usr/lib/holdfast/folders'), ['add', '1']);
      for (const name of ['holdfastd', 'holdfast', 'holdfast-crm'])
        t.match(run(join(unpacked, 'usr/sbin', name), ['--help']), /--root/, name);
      t.match(
        run('dpkg-deb', ['--field', made, 'Depends']),
        /nodejs \(>= 20\.19\) \| holdfast-runtime/,
      );
      t.end();
    });

    void t.test('has a unit that does not restart the daemon of a fenced node', (t) => {
      const unit = join(unpacked, 'usr/lib/systemd/system/holdfast.service');
      const text = readFileSync(unit, 'utf8');
      const codes = /^RestartPreventExitStatus=(.*)$/m.exec(text)?.[1]?.split(' ').map(Number);
      for (const code of [100, 101])
        t.ok(codes?.includes(code), `no restart after exit code ${code}`);
      for (const code of [69, 70, 74])
        t.notOk(codes?.includes(code), `restart after transient exit code ${code}`);
      // The programs are not installed here, so replace their paths and verify the rest of the unit.
      const checked = join(folder, 'holdfast.service');
      writeFileSync(checked, text.replaceAll(/^(Exec\w+=)\/usr\S+/gm, '$1/bin/true'));
      run('systemd-analyze', ['verify', '--man=no', checked]);
      t.end();
    });

    void t.test('is reproducible', (t) => {
      t.ok(readFileSync(made).equals(readFileSync(makePackage('two'))));
      t.end();
    });
    t.end();
  },
);

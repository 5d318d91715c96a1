/** Tests the output of `npm run package:npm` and `package:deb`. test/system/hosts installs the Debian packages. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { packagesOf } from '@holdfast/harness/builds.js';
import { builtPackages, missingSystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { agentOfReadme, NpmProject } from './npm-project.ts';
import { deadManualLinks } from '../../markdown-links.ts';

const project = new NpmProject();
t.teardown(() => {
  project.remove();
});

void t.test('the npm packages install without a registry', async (t) => {
  const tarballs = await packagesOf('npm');
  t.equal(tarballs.length, 3);
  project.install(tarballs, ['--offline']);
  t.same(deadManualLinks(join(project.folder, 'node_modules/holdfast')), []);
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

void t.test('the example of the client runs', (t) => {
  const example = join(project.folder, 'node_modules/holdfast/examples/client/watch-and-move.mjs');
  t.throws(
    () =>
      project.run(process.execPath, [example, 'web', 'hatwo'], { HOLDFAST_ROOT: project.folder }),
    /Cannot connect to the daemon/,
  );
  t.end();
});

void t.test('the Debian package holdfast', { skip: missingSystemdHosts() }, async (t) => {
  const directory = await builtPackages();
  const name = readdirSync(directory).find((each) => each.startsWith('holdfast_')) ?? '';
  const query = (option: string): string =>
    execFileSync('dpkg-deb', [option, join(directory, name)], { encoding: 'utf8' });
  const files = query('--contents').trim().split('\n');
  t.same(
    files.filter((line) => !/^\S+ root\/root /.test(line)),
    [],
    'root owns all files',
  );
  t.same(
    files.filter((line) => line.endsWith('.map')),
    [],
    'no source maps',
  );
  const unpacked = join(project.folder, 'deb');
  execFileSync('dpkg-deb', ['--extract', join(directory, name), unpacked]);
  const doc = join(unpacked, 'usr/share/doc/holdfast');
  t.same(deadManualLinks(doc), []);
  t.match(readFileSync(join(doc, 'copyright'), 'utf8'), /^saxes .*\n\nThe ISC License/m);
  const hasCurrent = files.some((line) => /\/holdfast\/current( |$)/.test(line));
  t.notOk(hasCurrent, 'otherwise a daemon could start from files that the next upgrade changes');
  t.match(query('--field'), /^Depends: .*holdfast-runtime \(>= 26\) \| nodejs \(>= 26\)/m);
});

/** Builds the Debian package twice, with the options of a release. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { runBuildProgram } from './npm-project.ts';

void t.test('the package is reproducible', { skip: missing({ packages: ['dpkg'] }) }, (t) => {
  const directory = t.testdir();
  const build = (name: string): Buffer => {
    const args = ['--only', 'holdfast', '--to', join(directory, name)];
    return readFileSync(runBuildProgram('package-deb.mjs', args).trim());
  };
  t.ok(build('one').equals(build('two')));
  t.end();
});

/** Builds the Debian package and the RPM twice, with the options of a release. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { runBuildProgram } from './npm-project.ts';

for (const [format, tool] of [
  ['deb', 'dpkg'],
  ['rpm', 'rpm'],
] as const)
  void t.test(
    `the ${format} package is reproducible`,
    { skip: missing({ packages: [tool] }) },
    (t) => {
      const directory = t.testdir();
      const build = (name: string): Buffer => {
        const args = ['--only', 'holdfast', '--to', join(directory, name)];
        return readFileSync(runBuildProgram(`package-${format}.mjs`, args).trim());
      };
      t.ok(build('one').equals(build('two')));
      t.end();
    },
  );

/** Builds the Debian package and the RPM twice, with the options of a release. */
import { readFileSync } from 'node:fs';
import { missing } from '@holdfast/base/test/needs.js';
import { packagesOf } from '@holdfast/harness/builds.js';
import t from 'tap';
import { runBuildProgram } from './npm-project.ts';

for (const [format, tool] of [
  ['deb', 'dpkg'],
  ['rpm', 'rpm'],
] as const)
  void t.test(
    `the ${format} package is reproducible`,
    { skip: missing({ packages: [tool] }) },
    async (t) => {
      const args = ['--only', 'holdfast'];
      const [first = ''] = await packagesOf(format, ...args);
      const second = runBuildProgram(`package-${format}.mjs`, [
        ...args,
        '--to',
        t.testdir(),
      ]).trim();
      t.ok(readFileSync(first).equals(readFileSync(second)));
    },
  );

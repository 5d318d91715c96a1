// Finds the test files. A file named NAME.SUITE.test.ts belongs to that suite, and any other to the unit suite.
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, workspaceDirectories } from '../build/workspaces.mjs';

export const SUITES = ['unit', 'slow', 'system', 'release', 'extended'];

/** Slow tests are unit tests that `npm test` omits. Both kinds share their workers, and need no isolation. */
export const isUnitSuite = (suite) => suite === 'unit' || suite === 'slow';

/** Returns all test files as `{ source, compiled, owner, suite }`, with paths relative to the root. */
export function findTestFiles() {
  return [
    ...workspaceDirectories().flatMap((owner) => filesBelow(owner, `${owner}/test`)),
    ...filesBelow('test', 'test'),
  ];
}

function filesBelow(owner, directory) {
  if (!existsSync(join(ROOT, directory))) return [];
  return readdirSync(join(ROOT, directory), { recursive: true })
    .filter((name) => name.endsWith('.test.ts') && !name.startsWith('dist-test/'))
    .sort()
    .map((name) => ({
      source: `${directory}/${name}`,
      compiled: `${owner}/dist-test/${name.replace(/\.ts$/, '.js')}`,
      owner,
      suite: /\.(slow|system|release|extended)\.test\.ts$/.exec(name)?.[1] ?? 'unit',
    }));
}

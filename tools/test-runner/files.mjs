// Finds the test files. The name of a file determines its suite: NAME.system.test.ts,
// NAME.release.test.ts, NAME.search.test.ts, or else the unit suite.
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, workspaceDirectories } from '../build/workspaces.mjs';

export const SUITES = ['unit', 'system', 'release', 'search'];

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
      suite: /\.(system|release|search)\.test\.ts$/.exec(name)?.[1] ?? 'unit',
    }));
}

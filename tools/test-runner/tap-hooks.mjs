// Preloaded by `npx tap FILE` (see .taprc). Runs the compiled test file in a process without tap's loaders, which
// cannot resolve patterns such as `#src/*.js`, and would also be loaded into every thread and program of the test.
import { spawnSync } from 'node:child_process';
import { relative } from 'node:path';
import { ROOT } from '../build/workspaces.mjs';

const compiled = relative(ROOT, process.argv[1]).replace(
  /^(?:([^/]+\/[^/]+)\/)?test\/(.*)\.ts$/,
  (_all, owner = 'test', name) => `${owner}/dist-test/${name}.js`,
);
// tap adds NODE_OPTIONS to every process that this one starts, so `env` has to remove it.
const options = ['--enable-source-maps', '--import=./tools/test-runner/strict-match.mjs'];
const args = ['-u', 'NODE_OPTIONS', process.execPath, ...options, compiled];
process.exit(spawnSync('env', args, { cwd: ROOT, stdio: 'inherit' }).status ?? 1);

/** An import that violates the layer rules is refused. `npm run layers` checks the real packages. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import t from 'tap';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const CRUISER = join(ROOT, 'node_modules/.bin/depcruise');

function cruise(directory: string): { readonly code: number | null; readonly out: string } {
  const done = spawnSync(process.execPath, [CRUISER, '--config', 'layers.cjs', 'packages'], {
    cwd: directory,
    encoding: 'utf8',
  });
  return { code: done.status, out: `${done.stdout}${done.stderr}` };
}

/** Creates a project with the packages `base` and `node`, one tool, and Holdfast's layer rules. */
function project(baseText: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-layers-'));
  mkdirSync(join(directory, 'packages'));
  for (const name of ['layers.cjs', 'tsconfig.base.json', 'packages/layers.json'])
    cpSync(join(ROOT, name), join(directory, name));
  writeFileSync(join(directory, 'package.json'), '{ "name": "project", "type": "module" }\n');
  for (const [name, text] of Object.entries({
    'packages/base': baseText,
    'packages/node': 'export const upper = 1;\n',
    'tools/demo': 'export const tool = 1;\n',
  })) {
    mkdirSync(join(directory, name, 'src'), { recursive: true });
    writeFileSync(join(directory, name, 'src/index.ts'), text);
  }
  return directory;
}

void t.test('an import from a higher layer is rejected and reported', (t) => {
  const good = project('export const word = 1;\n');
  t.equal(cruise(good).code, 0, 'a project without violations passes');
  rmSync(good, { recursive: true });
  const bad = project("export { upper } from '../../node/src/index.ts';\n");
  const { code, out } = cruise(bad);
  rmSync(bad, { recursive: true });
  t.not(code, 0);
  t.match(out, /layer-base/);
  t.end();
});

void t.test('a pure package may not import I/O modules', (t) => {
  const bad = project(
    "import { readFileSync } from 'node:fs';\nexport const read = readFileSync;\n",
  );
  const { code, out } = cruise(bad);
  rmSync(bad, { recursive: true });
  t.not(code, 0);
  t.match(out, /pure-packages/);
  t.end();
});

void t.test('the product may not import a development tool', (t) => {
  const bad = project("export { tool } from '../../../tools/demo/src/index.ts';\n");
  const { code, out } = cruise(bad);
  rmSync(bad, { recursive: true });
  t.not(code, 0);
  t.match(out, /product-without-tools: packages\/base\/src\/index.ts → tools\/demo/);
  t.end();
});

void t.test('the daemon may not import the shell, and the core may not import a command', (t) => {
  const bad = project('export const word = 1;\n');
  for (const [path, text] of Object.entries({
    'daemon/src/index.ts': "export { run } from '../../crm/src/index.ts';\n",
    'crm/src/index.ts': "export { run } from './core/run.ts';\n",
    'crm/src/core/run.ts': "export const run = () => import('../commands/root.ts');\n",
    'crm/src/commands/root.ts': 'export const root = 1;\n',
  })) {
    mkdirSync(dirname(join(bad, 'packages', path)), { recursive: true });
    writeFileSync(join(bad, 'packages', path), text);
  }
  const { code, out } = cruise(bad);
  rmSync(bad, { recursive: true });
  t.not(code, 0);
  t.match(out, /daemon-without-shell: packages\/daemon\/src\/index.ts → packages\/crm/);
  t.match(out, /core-without-commands: packages\/crm\/src\/core\/run.ts → \S+commands\/root/);
  t.end();
});

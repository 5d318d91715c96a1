/** An import that violates the layer rules is refused. `npm run layers` checks the real packages. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import t from 'tap';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const CRUISER = join(ROOT, 'node_modules/dependency-cruiser/bin/dependency-cruise.mjs');

function cruise(folder: string): { readonly code: number | null; readonly out: string } {
  const done = spawnSync(process.execPath, [CRUISER, '--config', 'layers.cjs', 'packages'], {
    cwd: folder,
    encoding: 'utf8',
  });
  return { code: done.status, out: `${done.stdout}${done.stderr}` };
}

/** Creates a project with two packages, `base` and `node`, and Holdfast's layer rules. */
function house(baseText: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-layers-'));
  mkdirSync(join(folder, 'packages'));
  for (const name of ['layers.cjs', 'tsconfig.base.json', 'packages/rooms.json'])
    cpSync(join(ROOT, name), join(folder, name));
  writeFileSync(join(folder, 'package.json'), '{ "name": "house", "type": "module" }\n');
  for (const [room, text] of Object.entries({
    base: baseText,
    node: 'export const whole = 1;\n',
  })) {
    mkdirSync(join(folder, 'packages', room, 'src'), { recursive: true });
    writeFileSync(join(folder, 'packages', room, 'src/index.ts'), text);
  }
  return folder;
}

void t.test('an import from a higher layer is rejected and reported', (t) => {
  const good = house('export const word = 1;\n');
  t.equal(cruise(good).code, 0, 'a project without violations passes');
  rmSync(good, { recursive: true });
  const bad = house("export { whole } from '../../node/src/index.ts';\n");
  const { code, out } = cruise(bad);
  rmSync(bad, { recursive: true });
  t.not(code, 0);
  t.match(out, /layer-base/);
  t.end();
});

void t.test('a pure package may not import I/O modules', (t) => {
  const bad = house("import { readFileSync } from 'node:fs';\nexport const read = readFileSync;\n");
  const { code, out } = cruise(bad);
  rmSync(bad, { recursive: true });
  t.not(code, 0);
  t.match(out, /pure-rooms/);
  t.end();
});

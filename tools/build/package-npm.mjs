// `npm run package:npm`: builds two npm packages in `dist`. `holdfast` contains the bundle. `@holdfast/agent`
// contains the agent library and a copy of `base`, so that it has no dependencies.
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { copyAgentLibrary, writeAgentTypes } from './agent-library.mjs';
import { compile } from './compile.mjs';
import { ROOT } from './workspaces.mjs';

const { values: options } = parseArgs({
  options: { to: { type: 'string', default: join(ROOT, 'dist') } },
});
const target = resolve(options.to);

function pack(folder) {
  const args = ['pack', '--json', '--pack-destination', target];
  const output = execFileSync('npm', args, {
    cwd: folder,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  process.stdout.write(`${join(target, JSON.parse(output)[0].filename)}\n`);
}

function packAgent(folder) {
  const source = join(ROOT, 'packages/agent');
  const manifest = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8'));
  for (const key of ['private', 'dependencies', 'imports']) delete manifest[key];
  // The sources are not published.
  for (const entryPoint of Object.values(manifest.exports)) delete entryPoint['@holdfast/source'];
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  copyAgentLibrary(join(folder, 'dist'));
  copyFileSync(join(source, 'README.md'), join(folder, 'README.md'));
  copyFileSync(join(ROOT, 'LICENSE'), join(folder, 'LICENSE'));
  pack(folder);
}

mkdirSync(target, { recursive: true });
// npm runs tools/build/prepare.mjs first.
pack(ROOT);
await compile({ withTests: false });
writeAgentTypes();
const folder = mkdtempSync(join(tmpdir(), 'holdfast-npm-'));
try {
  packAgent(folder);
} finally {
  rmSync(folder, { recursive: true, force: true });
}

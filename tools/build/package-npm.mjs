// `npm run package:npm`: builds the npm packages in `dist`. `holdfast` contains the bundle. The libraries
// `@holdfast/agent` and `@holdfast/client` contain the code that they use, so that they have no dependencies.
import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { buildAgentLibrary, writeAgentTypes } from './agent-library.mjs';
import { compile } from './compile.mjs';
import { installManual } from './manual/install.mjs';
import { readJson, ROOT } from './workspaces.mjs';

const { values: options } = parseArgs({
  options: { to: { type: 'string', default: join(ROOT, 'dist') } },
});
const target = resolve(options.to);

function pack(directory) {
  const args = ['pack', '--json', '--pack-destination', target];
  const output = execFileSync('npm', args, {
    cwd: directory,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  process.stdout.write(`${join(target, JSON.parse(output)[0].filename)}\n`);
}

async function packLibrary(name, writeCode, directory) {
  const source = join(ROOT, 'packages', name);
  const manifest = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8'));
  for (const key of ['private', 'dependencies', 'imports']) delete manifest[key];
  // The sources are not published.
  for (const entryPoint of Object.values(manifest.exports)) delete entryPoint['@holdfast/source'];
  writeFileSync(join(directory, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  await writeCode(join(directory, 'dist'));
  copyFileSync(join(source, 'README.md'), join(directory, 'README.md'));
  copyFileSync(join(ROOT, 'LICENSE'), join(directory, 'LICENSE'));
  pack(directory);
}

/** Packs a copy, because the packaged manual differs from that of the checkout. */
function packHoldfast(directory) {
  const manifest = readJson('package.json');
  for (const key of ['scripts', 'workspaces', 'devDependencies']) delete manifest[key];
  writeFileSync(join(directory, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  const filter = (path) => !path.endsWith('.map') && path !== join(ROOT, 'build/cache');
  for (const name of ['build', 'LICENSE'])
    cpSync(join(ROOT, name), join(directory, name), { recursive: true, filter });
  installManual(directory);
  pack(directory);
}

mkdirSync(target, { recursive: true });
await import('./prepare.mjs');
await compile({ withTests: false });
writeAgentTypes();
// Imported late, because `prepare.mjs` installs its dependencies.
const { buildClientLibrary } = await import('./client-library.mjs');
const packAgent = (directory) => packLibrary('agent', buildAgentLibrary, directory);
const packClient = (directory) => packLibrary('client', buildClientLibrary, directory);
for (const make of [packHoldfast, packAgent, packClient]) {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-npm-'));
  try {
    await make(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

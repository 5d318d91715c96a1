// Builds `@holdfast/agent` for use outside a checkout. The `base` package is copied into a subdirectory, and the XML
// parser is bundled, so that the library has no dependencies.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { licensesOf } from './licenses.mjs';
import { ROOT } from './workspaces.mjs';

const COMPILER = 'node_modules/typescript-native/bin/tsc';
/** The declarations of `base` are written first, because those of `agent` depend on them. */
const PACKAGES = ['base', 'agent'];

/** Writes the declaration files of `@holdfast/agent`, unless they are newer than its sources. */
export function writeAgentTypes(report = () => {}) {
  const changedAt = (path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const entryPoint = join(ROOT, 'packages/agent/dist/index.d.ts');
  const sources = PACKAGES.map((name) => join(ROOT, 'packages', name, 'src')).flatMap((path) =>
    readdirSync(path, { recursive: true }).map((name) => join(path, name)),
  );
  if (changedAt(entryPoint) > Math.max(...sources.map(changedAt))) return;
  report('writing the type declarations of @holdfast/agent');
  for (const name of PACKAGES) {
    const args = [COMPILER, '--project', `packages/${name}/tsconfig.declarations.json`];
    execFileSync(process.execPath, args, { cwd: ROOT, stdio: ['ignore', 2, 2] });
  }
}

/** Copies the library to `to`. `files` matches the names of the compiled files and type declarations to copy. */
export function copyAgentLibrary(to, files = /\.(js|d\.ts)$/) {
  const base = join(to, 'base');
  copyPackage('agent', to, base, files);
  copyPackage('base', base, base, files);
}

function copyPackage(packageName, to, base, files) {
  const from = join(ROOT, 'packages', packageName);
  // `dist` can still contain the declarations of a source file that was moved or deleted.
  const names = readdirSync(join(from, 'src'), { recursive: true })
    .filter((name) => name.endsWith('.ts'))
    .flatMap((name) => ['.js', '.d.ts'].map((extension) => name.replace(/\.ts$/, extension)));
  for (const name of names.filter((each) => files.test(each))) {
    const directory = dirname(join(to, name));
    const text = readFileSync(join(from, 'dist', name), 'utf8')
      .replace(
        /(['"])@holdfast\/base(?:\/([\w-]+))?\1/g,
        (_all, _quote, entry = 'index') => `'./${relative(directory, join(base, entry))}.js'`,
      )
      .replace(/^\/\/# sourceMappingURL=.*\n?/m, '');
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(to, name), text);
  }
}

/** Writes the whole library for npm. */
export async function buildAgentLibrary(to) {
  copyAgentLibrary(to);
  // This module is also imported before the dependencies are installed.
  const { build } = await import('esbuild');
  const { metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: ['packages/agent/src/xml-tags.ts'],
    outdir: to,
    bundle: true,
    format: 'esm',
    target: 'node26',
    metafile: true,
  });
  writeFileSync(join(to, 'licenses.txt'), licensesOf(Object.keys(metafile.inputs), ROOT));
}

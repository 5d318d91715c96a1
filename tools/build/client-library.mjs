// Builds `@holdfast/client` for use outside a checkout: one module without dependencies, and its type declarations.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build } from 'esbuild';
import ts from 'typescript';
import { licensesOf } from './licenses.mjs';
import { writtenValidators } from './validators.mjs';
import { readJson, ROOT } from './workspaces.mjs';

const PACKAGES = join(ROOT, 'packages');
const ENTRY_POINT = join(PACKAGES, 'client/src/index.ts');

/** @param {string} to */
export async function buildClientLibrary(to) {
  const { metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: [ENTRY_POINT],
    outdir: to,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    conditions: ['@holdfast/source'],
    define: { HOLDFAST_BUNDLE_VERSION: JSON.stringify(readJson('lerna.json').version) },
    plugins: [writtenValidators],
    logLevel: 'warning',
    metafile: true,
  });
  writeFileSync(join(to, 'licenses.txt'), licensesOf(new Set(Object.keys(metafile.inputs)), ROOT));
  writeDeclarations(join(to, 'types'));
  writeFileSync(join(to, 'index.d.ts'), "export * from './types/client/src/index.js';\n");
}

/** Writes only the declarations that the entry point refers to, with relative imports instead of package names. */
function writeDeclarations(to) {
  const options = {
    module: ts.ModuleKind.NodeNext,
    customConditions: ['@holdfast/source'],
    // The compiler emits nothing for a file that it has found through node_modules.
    paths: { '@holdfast/*': [join(PACKAGES, '*/src/index.ts')] },
    strict: true,
    exactOptionalPropertyTypes: true,
    declaration: true,
    emitDeclarationOnly: true,
    noCheck: true,
    types: ['node'],
    typeRoots: [join(ROOT, 'node_modules/@types')],
  };
  const program = ts.createProgram([ENTRY_POINT], options);
  const sources = new Set([ENTRY_POINT]);
  for (const source of sources) {
    const follow = (_all, keyword, specifier) => {
      const { resolvedFileName } = ts.resolveModuleName(
        specifier,
        source,
        options,
        ts.sys,
      ).resolvedModule;
      sources.add(resolvedFileName);
      return `${keyword}'./${relative(dirname(source), resolvedFileName).replace(/ts$/, 'js')}'`;
    };
    const path = join(to, relative(PACKAGES, source)).replace(/ts$/, 'd.ts');
    mkdirSync(dirname(path), { recursive: true });
    program.emit(program.getSourceFile(source), (_name, text) => {
      writeFileSync(
        path,
        text.replaceAll(/(from |import\()['"]((?:[.#]|@holdfast)[^'"]+)['"]/g, follow),
      );
    });
  }
}

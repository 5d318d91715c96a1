// Loads the compiled tests, and substitutes Stryker's instrumented sources for the compiled files that they import.
import { globSync, readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { transformSync } from 'esbuild';
import { ROOT } from '../../build/workspaces.mjs';
import { findTestFiles } from '../files.mjs';
import { collected } from './collecting-tap.mjs';
import { MUTATED, TESTED_BY } from './scope.mjs';

const urlOf = (path) => pathToFileURL(join(ROOT, path)).href;

/** @param {string} sandbox Stryker's copy of the mutated files */
function substituteModules(sandbox) {
  const instrumented = new Map(
    globSync(MUTATED, { cwd: sandbox }).map((path) => [
      urlOf(path.replace('/src/', '/dist/').replace(/\.ts$/, '.js')),
      join(sandbox, path),
    ]),
  );
  registerHooks({
    resolve(specifier, context, next) {
      if (specifier === 'tap') return next(new URL('collecting-tap.mjs', import.meta.url).href);
      const isInstrumented = instrumented.has(context.parentURL);
      return next(isInstrumented ? specifier.replace(/\.ts$/, '.js') : specifier, context);
    },
    load(url, context, next) {
      if (!instrumented.has(url)) return next(url, context);
      const { code } = transformSync(readFileSync(instrumented.get(url), 'utf8'), { loader: 'ts' });
      return { format: 'module', source: code, shortCircuit: true };
    },
  });
}

/**
 * Can be called once in a process.
 *
 * @param {string} sandbox
 * @returns {Promise<{ id: string, name: string, run: () => void }[]>}
 */
export async function loadTests(sandbox) {
  substituteModules(sandbox);
  // The same random inputs for every mutant.
  (await import('fast-check')).configureGlobal({ seed: 1, endOnFailure: true });
  const tests = [];
  for (const { source, compiled, owner, suite } of findTestFiles()) {
    if (suite !== 'unit' || !TESTED_BY.includes(owner)) continue;
    await import(urlOf(compiled));
    for (const { name, run } of collected.splice(0))
      tests.push({ id: String(tests.length), name: `${source}: ${name}`, run });
  }
  return tests;
}

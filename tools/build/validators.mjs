// The last build step: compiles the schemas of the daemon's socket into validator code next to the compiled
// packages/ipc, so that no program has to compile them at startup. Writes the files only if a schema is newer.
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { ROOT } from './workspaces.mjs';

const BUILT = join(ROOT, 'packages/ipc/dist');
const SOURCES = [
  'schemas.js',
  'report-schemas.js',
  'schema-parts.js',
  'result-shape.js',
  'validators.js',
];
const USES = ['params', 'result', 'answer', 'report'];
const fileOf = (use) => join(BUILT, `validators/${use}.cjs`);
const changedAt = (path) => (existsSync(path) ? statSync(path).mtimeMs : 0);

export async function writeValidators() {
  const methods = readdirSync(join(BUILT, 'methods')).map((name) => `methods/${name}`);
  const sources = [...SOURCES, ...methods].map((name) => changedAt(join(BUILT, name)));
  if (USES.every((use) => changedAt(fileOf(use)) > Math.max(...sources))) return;
  // Resolve ajv from packages/ipc, because the linter depends on a different version.
  const requireFromIpc = createRequire(join(BUILT, 'index.js'));
  const { Ajv } = requireFromIpc('ajv');
  const { default: codeOf } = requireFromIpc('ajv/dist/standalone');
  const { schemaFor, schemaNames, VALIDATOR_OPTIONS } = await import(
    pathToFileURL(join(BUILT, 'validators.js')).href
  );
  mkdirSync(join(BUILT, 'validators'), { recursive: true });
  for (const use of USES) {
    const ajv = new Ajv({ ...VALIDATOR_OPTIONS[use], code: { source: true } });
    const schemas = {};
    for (const method of schemaNames(use)) {
      ajv.addSchema(schemaFor(use, method), method);
      schemas[method] = schemaFor(use, method);
    }
    const names = Object.fromEntries(schemaNames(use).map((method) => [method, method]));
    writeFileSync(fileOf(use).replace(/cjs$/, 'json'), JSON.stringify(schemas));
    writeFileSync(fileOf(use), codeOf(ajv, names));
  }
}

/** Bundles the precompiled validators for the socket's schemas; see packages/ipc/src/validators.ts. */
export const writtenValidators = {
  name: 'written-validators',
  setup({ onLoad, esbuild }) {
    onLoad({ filter: /packages\/ipc\/src\/validators\.ts$/ }, () => ({
      resolveDir: join(ROOT, 'packages/ipc/dist/validators'),
      // The shell validates only responses, so it does not load the other validators.
      contents: `
        export const paramsValidator = (method) => require('./params.cjs')[method];
        export const resultValidator = (method) => require('./result.cjs')[method];
        export const answerValidator = (method) => require('./answer.cjs')[method];
        export const reportValidator = (name) => require('./report.cjs')[name];`,
    }));
    // Generated code has no names worth keeping, and V8 holds the source text in memory.
    onLoad({ filter: /packages\/ipc\/dist\/validators\/\w+\.cjs$/ }, async ({ path }) => {
      const { code } = await esbuild.transform(readFileSync(path), { minify: true, format: 'cjs' });
      return { contents: code };
    });
  },
};

if (process.argv[1] === fileURLToPath(import.meta.url)) await writeValidators();

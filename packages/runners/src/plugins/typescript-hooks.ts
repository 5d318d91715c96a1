/**
 * Lets Node versions without TypeScript support (before 22.18) import TypeScript, using the compiler installed next
 * to the file.
 */
import { createRequire, register } from 'node:module';
import { pathToFileURL } from 'node:url';

/**
 * The source of the loader hooks. It must be self-contained because Node runs it on a separate thread. The compiled
 * output is cached because loading the compiler takes longer than running most agents.
 */
const HOOKS = `
import { createHash } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
let given;
export function initialize(data) { given = data; }
export async function load(url, context, next) {
  if (!/\\.m?ts$/.test(url)) return next(url, context);
  const text = await readFile(new URL(url), 'utf8');
  const kept = given.directory + '/' + createHash('sha256').update(url + text).digest('hex') + '.js';
  let source = await readFile(kept, 'utf8').catch(() => undefined);
  if (source === undefined) {
    const { default: typescript } = await import(given.compiler);
    const { ESNext } = typescript.ModuleKind;
    const compilerOptions = { module: ESNext, target: typescript.ScriptTarget.ES2022 };
    source = typescript.transpileModule(text, { compilerOptions }).outputText;
    await mkdir(given.directory, { recursive: true });
    await writeFile(kept, source);
  }
  return { format: 'module', shortCircuit: true, source };
}`;

export function isTypeScriptFile(path: string): boolean {
  return /\.m?ts$/.test(path);
}

/** Returns the path of the TypeScript compiler that an agent at `path` can use, or undefined if there is none. */
function compilerFor(path: string): string | undefined {
  try {
    return createRequire(pathToFileURL(path)).resolve('typescript');
  } catch {
    return undefined;
  }
}

export function nodeRunsTypeScript(): boolean {
  return Boolean((process.features as { readonly typescript?: unknown }).typescript);
}

/** Returns the reason why a TypeScript file cannot be run here, or undefined if it can. */
export function whyNoTypeScript(path: string): string | undefined {
  if (!isTypeScriptFile(path) || nodeRunsTypeScript() || compilerFor(path) !== undefined)
    return undefined;
  return `Node ${process.versions.node} cannot run TypeScript, and no compiler is installed for ${path}: run npm install --save-dev typescript in its directory, or use Node 22.18 or newer`;
}

export function provideTypeScript(path: string, directory: string): void {
  const compiler = compilerFor(path);
  if (!isTypeScriptFile(path) || nodeRunsTypeScript() || compiler === undefined) return;
  const data = { compiler: pathToFileURL(compiler).href, directory };
  register(`data:text/javascript,${encodeURIComponent(HOOKS)}`, { data });
}

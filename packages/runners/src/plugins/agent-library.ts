/**
 * Module resolution for discovered agents. `@holdfast/agent` resolves to this installation's copy unless it is
 * installed next to the agent. In a TypeScript file, `./helper.js` means `./helper.ts`, as it does for the compiler.
 */
import { existsSync } from 'node:fs';
import * as nodeModule from 'node:module';
import { installedAgentLibrary } from '@holdfast/base/installation';

type Resolved = { readonly url: string; readonly shortCircuit?: boolean };
type Resolve = (
  specifier: string,
  context: { readonly parentURL?: string },
  next: (specifier: string, context: object) => Resolved,
) => Resolved;

/**
 * `registerHooks` is available since Node 22.15. The older API runs hooks on a separate thread, which has no access
 * to this module.
 */
type WithHooks = { readonly registerHooks?: (hooks: { readonly resolve: Resolve }) => void };

const TYPESCRIPT_FILE = /^file:[^?]*\.m?ts(\?|$)/;
const COMPILED_IMPORT = /^(\.\.?\/.*\.m?)js$/;

const OLDER_HOOKS = `
import { existsSync } from 'node:fs';
let library;
export function initialize(given) { library = given; }
export async function resolve(specifier, context, next) {
  const stem = ${String(TYPESCRIPT_FILE)}.test(context.parentURL) && ${String(COMPILED_IMPORT)}.exec(specifier)?.[1];
  if (stem && existsSync(new URL(stem + 'ts', context.parentURL))) return next(stem + 'ts', context);
  try { return await next(specifier, context); } catch (cause) {
    if (library[specifier] === undefined) throw cause;
    return { url: library[specifier], shortCircuit: true };
  }
}`;

export function provideAgentLibrary(): void {
  const library = installedAgentLibrary();
  const { registerHooks } = nodeModule as WithHooks;
  if (registerHooks === undefined) {
    const hooks = `data:text/javascript,${encodeURIComponent(OLDER_HOOKS)}`;
    nodeModule.register(hooks, { data: library });
    return;
  }
  registerHooks({
    resolve: (specifier, context, next) => {
      try {
        return next(sourceOf(specifier, context.parentURL) ?? specifier, context);
      } catch (cause) {
        const url = library[specifier];
        if (url === undefined) throw cause;
        return { url, shortCircuit: true };
      }
    },
  });
}

function sourceOf(specifier: string, parentUrl = ''): string | undefined {
  const stem = TYPESCRIPT_FILE.test(parentUrl) ? COMPILED_IMPORT.exec(specifier)?.[1] : undefined;
  return stem !== undefined && existsSync(new URL(`${stem}ts`, parentUrl))
    ? `${stem}ts`
    : undefined;
}

/**
 * Module resolution for discovered agents. `@holdfast/agent` resolves to this installation's copy unless it is
 * installed next to the agent. When an agent changes, the files that it imports are reloaded with it.
 */
import * as nodeModule from 'node:module';
import { installedAgentLibrary } from '@holdfast/base/installation';

type Resolved = { readonly url: string; readonly shortCircuit?: boolean };
type ResolveContext = {
  readonly parentURL?: string | undefined;
  readonly conditions: readonly string[];
};
type Resolve = (
  specifier: string,
  context: ResolveContext,
  next: (specifier: string, context: ResolveContext) => Resolved,
) => Resolved;

/**
 * `registerHooks` is available since Node 22.15. The older API runs hooks on a separate thread, which has no access
 * to this module.
 */
type WithHooks = { readonly registerHooks?: (hooks: { readonly resolve: Resolve }) => void };

/** Copies the version query string from an agent's module URL to its relative imports. */
function withVersion(found: Resolved, specifier: string, context: ResolveContext): Resolved {
  const version = /\?.*$/.exec(context.parentURL ?? '')?.[0];
  const isOwn = specifier.startsWith('.') && context.conditions.includes('import');
  if (version === undefined || !isOwn || found.url.includes('?')) return found;
  return { ...found, url: found.url + version };
}

const OLDER_HOOKS = `
let library;
const withVersion = ${withVersion.toString()};
export function initialize(given) { library = given; }
export async function resolve(specifier, context, next) {
  try { return withVersion(await next(specifier, context), specifier, context); } catch (cause) {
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
        return withVersion(next(specifier, context), specifier, context);
      } catch (cause) {
        const url = library[specifier];
        if (url === undefined) throw cause;
        return { url, shortCircuit: true };
      }
    },
  });
}

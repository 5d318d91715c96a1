/**
 * Module resolution for discovered agents. `@holdfast/agent` resolves to this installation's copy unless it is
 * installed next to the agent.
 */
import * as nodeModule from 'node:module';
import { installedAgentLibrary } from '@holdfast/base/installation';

type Resolved = { readonly url: string; readonly shortCircuit?: boolean };
type Resolve = (
  specifier: string,
  context: object,
  next: (specifier: string, context: object) => Resolved,
) => Resolved;

/**
 * `registerHooks` is available since Node 22.15. The older API runs hooks on a separate thread, which has no access
 * to this module.
 */
type WithHooks = { readonly registerHooks?: (hooks: { readonly resolve: Resolve }) => void };

const OLDER_HOOKS = `
let library;
export function initialize(given) { library = given; }
export async function resolve(specifier, context, next) {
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
        return next(specifier, context);
      } catch (cause) {
        const url = library[specifier];
        if (url === undefined) throw cause;
        return { url, shortCircuit: true };
      }
    },
  });
}

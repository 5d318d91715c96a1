/** Substitutes mutated text for compiled files. */
import { registerHooks } from 'node:module';

/** Maps the URL of a module to its mutated text. */
export type MutatedModules = ReadonlyMap<string, string>;

/** This affects the modules that the current thread has yet to load. */
export function substituteModules(modules: MutatedModules): void {
  registerHooks({
    load(url, context, nextLoad) {
      const source = modules.get(url);
      return source === undefined
        ? nextLoad(url, context)
        : { format: 'module', source, shortCircuit: true };
    },
  });
}

/** Module hooks that substitute mutated text for compiled files. `register.ts` installs them. */
import type { InitializeHook, LoadHook } from 'node:module';

/** Maps the URL of a module to its mutated text. */
export type MutatedModules = ReadonlyMap<string, string>;

let modules: MutatedModules = new Map();

export const initialize: InitializeHook<MutatedModules> = (data) => {
  modules = data;
};

export const load: LoadHook = (url, context, nextLoad) => {
  const source = modules.get(url);
  return source === undefined
    ? nextLoad(url, context)
    : { format: 'module', source, shortCircuit: true };
};

/** Substitutes mutated text for compiled files. */
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';

/** Maps the URL of a module to its mutated text. */
export type MutatedModules = ReadonlyMap<string, string>;

let substituted: MutatedModules = new Map();

/** Also applies the text in the context of the agents, which does not use the loader of Node.js. */
export function substituteModulesEverywhere(modules: MutatedModules): void {
  substituted = modules;
  substituteModules(modules);
}

/** Returns the text of a module for the context of the agents. */
export function moduleSource(url: string): string {
  return substituted.get(url) ?? readFileSync(new URL(url), 'utf8');
}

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

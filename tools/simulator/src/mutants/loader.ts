/** Substitutes mutated text for compiled files. */
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';

/** Maps the URL of a module to its mutated text. */
export type MutatedModules = ReadonlyMap<string, string>;

const substituted = new Map<string, string>();

/** Returns the text of a module for the context of the agents, in which only their own files are mutated. */
export function moduleSource(url: string): string {
  return substituted.get(url) ?? readFileSync(new URL(url), 'utf8');
}

/** This affects the modules that the current thread has yet to load. */
export function substituteModules(modules: MutatedModules): void {
  for (const [url, source] of modules) if (url.includes('/agents/')) substituted.set(url, source);
  registerHooks({
    load(url, context, nextLoad) {
      const source = modules.get(url);
      return source === undefined
        ? nextLoad(url, context)
        : { format: 'module', source, shortCircuit: true };
    },
  });
}

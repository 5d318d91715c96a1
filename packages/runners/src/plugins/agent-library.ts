/**
 * Module resolution for discovered agents. `@holdfast/agent` resolves to this installation's copy unless it is
 * installed next to the agent. In a TypeScript file, `./helper.js` means `./helper.ts`, as it does for the compiler.
 */
import { existsSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { installedAgentLibrary } from '@holdfast/base/installation';

const TYPESCRIPT_FILE = /^file:[^?]*\.m?ts(\?|$)/;
const COMPILED_IMPORT = /^(\.\.?\/.*\.m?)js$/;

export function provideAgentLibrary(): void {
  const library = installedAgentLibrary();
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

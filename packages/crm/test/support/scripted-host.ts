import { ok } from '@holdfast/base';
import type { RecipeNode } from '#src/change/nodes.js';

export type ScriptedHost = Pick<RecipeNode, 'name' | 'access'> & {
  readonly files: Map<string, string>;
};

/** Returns a host with files, whose scripts print the result of `respond`, or fail if that is undefined. */
export function scriptedHost(
  name: string,
  respond: (
    script: string,
    args: readonly string[],
    files: Map<string, string>,
  ) => string | undefined,
): ScriptedHost {
  const files = new Map<string, string>();
  const access: RecipeNode['access'] = {
    run: ([, , script = '', , ...args]) => {
      const text = respond(script, args, files);
      return Promise.resolve(
        ok({ code: text === undefined ? 1 : 0, stdout: Buffer.from(text ?? ''), stderr: '' }),
      );
    },
    readFile: (path) => {
      const text = files.get(path);
      return Promise.resolve(ok(text === undefined ? undefined : Buffer.from(text)));
    },
    writeFile: (path, content) => {
      files.set(path, Buffer.from(content).toString());
      return Promise.resolve(ok(undefined));
    },
    end: () => undefined,
  };
  return { name, access, files };
}

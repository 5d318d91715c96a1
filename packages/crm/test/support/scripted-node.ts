import { ok } from '@holdfast/base';
import type { RecipeNode } from '#src/change/nodes.js';

/** Returns a node whose commands print the result of `respond`, or fail if that is undefined. */
export function scriptedNode(
  name: string,
  respond: (command: readonly string[]) => string | undefined,
): RecipeNode {
  const run = (command: readonly string[]): Promise<unknown> => {
    const text = respond(command);
    return Promise.resolve(
      ok({ code: text === undefined ? 1 : 0, stdout: Buffer.from(text ?? ''), stderr: '' }),
    );
  };
  return { name, isLocal: name === 'haone', access: { run } } as unknown as RecipeNode;
}

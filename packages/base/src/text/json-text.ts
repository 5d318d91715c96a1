/** Parses JSON files that people edit. */
import { errorMessage } from '../errors/text.ts';
import { fail, ok, type Result } from '../errors/result.ts';

/** Code that validates or prints a value is recursive. */
const NESTING_MAX = 32;

/** An error continues a sentence that begins with the name of the file. */
export function parseJsonText(text: string): Result<unknown, string> {
  const tooDeepAt = findExcessiveNesting(text);
  if (tooDeepAt !== undefined)
    return fail(
      `is nested too deeply at ${describePosition(text, tooDeepAt)}; the limit is ${NESTING_MAX} levels`,
    );
  try {
    return ok(JSON.parse(text));
  } catch (cause) {
    const reason = errorMessage(cause).replace(/position (\d+).*$/, (_, index: string) =>
      describePosition(text, Number(index)),
    );
    return fail(`is not valid JSON: ${reason}`);
  }
}

function findExcessiveNesting(text: string): number | undefined {
  let depth = 0;
  let isInString = false;
  for (let index = 0; index < text.length; index += 1) {
    const character = text.charAt(index);
    if (character === '\\') index += 1;
    else if (character === '"') isInString = !isInString;
    else if (isInString) continue;
    else if (character === '[' || character === '{') depth += 1;
    else if (character === ']' || character === '}') depth -= 1;
    if (depth > NESTING_MAX) return index;
  }
  return undefined;
}

function describePosition(text: string, index: number): string {
  const lines = text.slice(0, index).split(/\r\n|\r|\n/);
  return `line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`;
}

// Matches the surviving mutants with the reasons in `harmless.txt`.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const QUOTED_LENGTH_MAX = 70;
const SEPARATOR = ' // ';

/** @param {string} code */
function quote(code) {
  const line = code.replaceAll(/\s+/g, ' ');
  return line.length > QUOTED_LENGTH_MAX ? `${line.slice(0, QUOTED_LENGTH_MAX)}…` : line;
}

/** Returns a name without a line number, so that it remains valid when other parts of the file change. */
export function mutantName(path, source, { location: { start, end }, replacement }) {
  const lines = source.split('\n').slice(start.line - 1, end.line);
  lines.push(lines.pop().slice(0, end.column - 1));
  const code = lines.join('\n').slice(start.column - 1);
  return `${path.replace(/^packages\/|src\//g, '')}: ${quote(code)} ⇒ ${quote(replacement)}`;
}

/** Returns the name of the mutant in each line that has a reason. */
export function readHarmlessNames() {
  return readFileSync(join(import.meta.dirname, 'harmless.txt'), 'utf8')
    .split('\n')
    .filter((line) => !line.startsWith('#') && line.split(SEPARATOR)[1]?.trim())
    .map((line) => line.split(SEPARATOR)[0]);
}

/**
 * Each line explains one survivor.
 *
 * @template {{ name: string }} Mutant
 * @param {Mutant[]} survivors
 * @param {string[]} harmlessNames
 * @returns {{ unexplained: Mutant[], unused: string[] }}
 */
export function matchReasons(survivors, harmlessNames) {
  const unused = [...harmlessNames];
  const unexplained = survivors.filter(({ name }) => {
    const at = unused.indexOf(name);
    if (at !== -1) unused.splice(at, 1);
    return at === -1;
  });
  return { unexplained, unused };
}

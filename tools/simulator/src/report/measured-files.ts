/** Reads the compiled files of the measured code, and maps their offsets to the TypeScript source. */
import { readdirSync, readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { applyEdits, type Edit } from '../mutants/mutation.ts';
import { type CodeOutline, outlineCode } from './branches.ts';
import { packageDirectory, REPOSITORY_URL } from './measured-code.ts';

export type MeasuredFile = CodeOutline & {
  /** The paths of the source file and the compiled file, relative to the root of the repository. */
  readonly source: string;
  readonly compiled: string;
  /** The edits of the injected bug. The offsets of the branches refer to the edited code. */
  readonly edits: readonly Edit[];
};

export type SourcePlace = {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** The source text from the start of the branch to the end of its line. */
  readonly code: string;
};

const read = (path: string): string => readFileSync(new URL(path, REPOSITORY_URL), 'utf8');

/** Returns the files whose source path begins with `prefix`. */
export function measuredFiles(prefix: string, allEdits: readonly Edit[]): readonly MeasuredFile[] {
  const directory = packageDirectory(prefix);
  return readdirSync(new URL(`${directory}/src`, REPOSITORY_URL), {
    recursive: true,
    encoding: 'utf8',
  })
    .filter((path) => path.endsWith('.ts') && !path.endsWith('.d.ts'))
    .filter((path) => `${directory}/src/${path}`.startsWith(prefix))
    .sort()
    .map((path) => {
      const compiled = `${directory}/dist/${path.replace(/ts$/, 'js')}`;
      const edits = allEdits.filter(({ file }) => file === compiled);
      return {
        source: `${directory}/src/${path}`,
        compiled,
        edits,
        ...outlineCode(applyEdits(read(compiled), edits)),
      };
    });
}

export function sourcePlaces(
  { source, compiled, edits }: MeasuredFile,
  offsets: readonly number[],
): readonly SourcePlace[] {
  if (offsets.length === 0) return [];
  const code = read(compiled);
  const map = new SourceMap(JSON.parse(read(`${compiled}.map`)) as SourceMapPayload);
  const lines = read(source).split('\n');
  return offsets.map((offset) => {
    const before = code.slice(0, offsetBeforeEdits(code, edits, offset)).split('\n');
    const entry = map.findEntry(before.length - 1, before.at(-1)?.length ?? 0);
    const { originalLine: line, originalColumn: column } =
      'originalLine' in entry ? entry : { originalLine: 0, originalColumn: 0 };
    return {
      file: source,
      line: line + 1,
      column: column + 1,
      code: (lines[line] ?? '').slice(column).trim(),
    };
  });
}

/** Maps an offset in the edited code to the original code. Replacement text maps to the start of what it replaces. */
export function offsetBeforeEdits(
  code: string,
  [edit, ...later]: readonly Edit[],
  offset: number,
): number {
  if (edit === undefined) return offset;
  const edited = offsetBeforeEdits(applyEdits(code, [edit]), later, offset);
  const start = code.indexOf(edit.find);
  return edited < start + edit.replace.length
    ? Math.min(edited, start)
    : edited - edit.replace.length + edit.find.length;
}

// Translates the stack traces of a failure. Running every test with --enable-source-maps would slow all of them down.
import { existsSync, readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { dirname, relative, resolve } from 'node:path';
import { ROOT } from '../build/workspaces.mjs';

/**
 * Replaces each `FILE.js:LINE:COLUMN` that has a source map with its location in the source.
 *
 * @param {string} text
 * @returns {string}
 */
export function withSourceLocations(text) {
  const maps = new Map();
  return text.replace(
    /(?<![^\s(])(?:file:\/\/)?([^\s():]+\.js):(\d+):(\d+)/g,
    (all, file, line, column) => {
      const path = resolve(ROOT, `${file}.map`);
      if (!existsSync(path)) return all;
      if (!maps.has(path)) maps.set(path, new SourceMap(JSON.parse(readFileSync(path, 'utf8'))));
      const { originalSource, originalLine, originalColumn } = maps
        .get(path)
        .findEntry(line - 1, column - 1);
      if (originalSource === undefined) return all;
      return `${relative(ROOT, resolve(dirname(path), originalSource))}:${originalLine + 1}:${originalColumn + 1}`;
    },
  );
}

// Copies the manual and the examples into a package.
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ROOT } from '../workspaces.mjs';

const SHIPPED = ['README.md', 'SECURITY.md', 'docs', 'examples'];
const BUILD_OUTPUT = ['node_modules', 'dist', 'dist-test'];

/**
 * Links to files that only a source checkout has are replaced by their text.
 * @param {string} target
 */
export function installManual(target) {
  const filter = (path) => !BUILD_OUTPUT.includes(basename(path));
  for (const name of SHIPPED)
    cpSync(join(ROOT, name), join(target, name), {
      recursive: true,
      filter,
      verbatimSymlinks: true,
    });
  for (const entry of readdirSync(target, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile() || !entry.name.endsWith('.md')) continue;
    const path = join(entry.parentPath, entry.name);
    const text = readFileSync(path, 'utf8').replace(
      /\[([^\]\n]+)\]\((?!https?:)([^)#\s]+)[^)\s]*\)/g,
      (link, label, file) => (existsSync(join(dirname(path), file)) ? link : label),
    );
    writeFileSync(path, text);
  }
}

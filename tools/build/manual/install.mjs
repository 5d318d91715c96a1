// Copies the manual and the examples into a package.
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ROOT } from '../workspaces.mjs';

const PAGES = ['README.md', 'CHANGELOG.md', 'SECURITY.md'];
const DIRECTORIES = ['docs', 'examples'];
/** The specifications describe other programs, and only contributors need them. */
export const SPECIFICATIONS = 'docs/internals/spec';
const SHIPPED = [...PAGES, ...DIRECTORIES];
const BUILD_OUTPUT = ['node_modules', 'dist', 'dist-test'];

/** Matches a code block, which is left unchanged, or a link to a file. */
const BLOCK_OR_LINK = /^```.*?^```|!?\[([^\]\n]+)\]\((?!\w+:)([^)#\s]+)[^)\s]*\)/gms;

/** @param {string} target */
export function installManual(target) {
  const filter = (path) =>
    !BUILD_OUTPUT.includes(basename(path)) && path !== join(ROOT, SPECIFICATIONS);
  for (const name of SHIPPED)
    cpSync(join(ROOT, name), join(target, name), {
      recursive: true,
      filter,
    });
  resolveManualLinks(target);
}

/**
 * Replaces each link to a file that only a source checkout has by its text.
 * @param {string} root
 */
export function resolveManualLinks(root) {
  const isShipped = (path) =>
    SHIPPED.includes(path.split('/')[0]) &&
    !path.startsWith(SPECIFICATIONS) &&
    existsSync(join(root, path));
  const files = DIRECTORIES.flatMap((directory) =>
    readdirSync(join(root, directory), { recursive: true }).map((name) => join(directory, name)),
  );
  for (const page of [...PAGES, ...files.filter((name) => name.endsWith('.md'))]) {
    const path = join(root, page);
    const text = readFileSync(path, 'utf8').replace(BLOCK_OR_LINK, (all, label, file) =>
      file === undefined || isShipped(join(dirname(page), file)) ? all : label,
    );
    writeFileSync(path, text);
  }
}

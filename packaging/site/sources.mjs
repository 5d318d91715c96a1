// Decides what the site makes of each file of the checkout, and where it puts the result.
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { SPECIFICATIONS } from '../../tools/build/manual/install.mjs';

/**
 * @typedef {object} Source
 * @property {'page' | 'listing' | 'directory' | 'image' | 'code'} kind The site omits `code`.
 * @property {string} path The path in the checkout.
 * @property {string} url The path in the site.
 */

export const INDEX = 'docs/README.md';
const IMAGE = /\.(png|svg|jpe?g|gif)$/;
const PUBLISHED = /^(docs|examples)\//;
/** The READMEs in these directories describe the source code, and are of no use without it. */
const CODE = /^(packages|test|tools)\//;

/**
 * Returns undefined if the checkout has no such file.
 * @param {string} root
 * @param {string} name
 * @returns {Source | undefined}
 */
export function findSource(root, name) {
  if (!existsSync(join(root, name))) return undefined;
  const path = relative(realpathSync(root), realpathSync(join(root, name)));
  if (path.split('/')[0] === '..') return undefined;
  const url = path.startsWith('docs/') ? path.slice('docs/'.length) : `project/${path}`;
  if (path.startsWith(SPECIFICATIONS)) return { kind: 'code', path, url };
  if (statSync(join(root, path)).isDirectory())
    return (
      findSource(root, posix.join(path, 'README.md')) ?? {
        kind: path.startsWith('docs/') ? 'directory' : 'code',
        path,
        url: `${url}/index.html`,
      }
    );
  if (path.endsWith('.md') && !CODE.test(path))
    return {
      kind: 'page',
      path,
      url: url.replace(/\bREADME\.md$/, 'index.md').replace(/md$/, 'html'),
    };
  if (!PUBLISHED.test(path)) return { kind: 'code', path, url };
  return IMAGE.test(path)
    ? { kind: 'image', path, url }
    : { kind: 'listing', path, url: `${url}.html` };
}

/**
 * Returns the paths of the Markdown files below a directory.
 * @param {string} root
 * @param {string} directory
 */
export function pagesBelow(root, directory) {
  return readdirSync(join(root, directory), { recursive: true })
    .filter((name) => name.endsWith('.md'))
    .sort()
    .map((name) => `${directory}/${name}`);
}

/**
 * Returns the Markdown of a page. A directory becomes a list of its pages, and an example a code block.
 * @param {string} root
 * @param {Source} source
 */
export function markdownOf(root, { kind, path }) {
  const read = (name) => readFileSync(join(root, name), 'utf8').replace(/^\uFEFF/, '');
  if (kind === 'page') return read(path);
  if (kind === 'listing') {
    const text = read(path).trimEnd();
    const fence = `\`\`\`${(text.match(/`+/g) ?? []).sort().at(-1) ?? ''}`;
    return `# \`${path}\`\n\n${fence}\n${text}\n${fence}\n`;
  }
  const items = pagesBelow(root, path).map((name) => {
    const title = /^# (.*)/m.exec(read(name))?.[1] ?? name;
    return `- [${title}](<${posix.relative(path, name)}>)`;
  });
  const title = posix.basename(path).replace(/^./, (letter) => letter.toUpperCase());
  return `# ${title}\n\n${items.join('\n')}\n`;
}

/**
 * Returns a link from one file of the site to another. It is relative, so the site works under any base path.
 * @param {string} from
 * @param {string} to
 */
export function relativeUrl(from, to) {
  const path = posix.relative(`/${posix.dirname(from)}`, `/${to}`);
  return path.split('/').map(encodeURIComponent).join('/');
}

// Checks the finished HTML: every link and anchor must exist, and no page may load anything from another host.
import { posix } from 'node:path';
import { unescape } from 'node:querystring';
import { parse } from 'parse5';
import { EXTERNAL } from './markdown.mjs';

/** @typedef {{ ids: Set<string>, links: { tag: string, url: string }[] }} Scan */

/**
 * Returns the number of links within the site, and a description of each broken one.
 * @param {Map<string, string | Buffer>} files
 * @returns {{ count: number, problems: string[] }}
 */
export function checkLinks(files) {
  const pages = new Map();
  for (const [name, content] of files)
    if (name.endsWith('.html'))
      pages.set(name, scan(parse(content), { ids: new Set(), links: [] }));
  let count = 0;
  const problems = [];
  for (const [name, { links }] of pages)
    for (const { tag, url } of links) {
      const report = (problem) => problems.push(`${name}: ${url}: ${problem}`);
      if (EXTERNAL.test(url)) {
        if (tag !== 'a' && !url.startsWith('data:')) report('would be loaded from another host');
        continue;
      }
      count += 1;
      const [path, anchor = ''] = url.split('#').map((part) => unescape(part));
      const target = path === '' ? name : posix.join(posix.dirname(name), path);
      if (path.startsWith('/')) report('is not a relative link');
      else if (!files.has(target)) report('no such file');
      else if (anchor !== '' && !pages.get(target)?.ids.has(anchor)) report('no such anchor');
    }
  return { count, problems };
}

/**
 * @param {import('parse5').DefaultTreeAdapterTypes.Node} node
 * @param {Scan} found
 * @returns {Scan}
 */
function scan(node, found) {
  for (const { name, value } of node.attrs ?? []) {
    if (name === 'id') found.ids.add(value);
    if (['href', 'src', 'action'].includes(name))
      found.links.push({ tag: node.tagName, url: value });
  }
  for (const child of node.childNodes ?? []) scan(child, found);
  return found;
}

/** Finds dead links in Markdown files. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Returns the anchors of all headings. For example, `## When it is cut` becomes `when-it-is-cut`. */
function anchors(text: string): readonly string[] {
  return [...text.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

/** Returns the broken links in the text of a document located in `folder`. */
export function deadLinks(text: string, folder: string): readonly string[] {
  const prose = text.replace(/^```.*?^```/gms, '');
  const targets = [...prose.matchAll(/\]\(([^)\s]+)\)/g)].map(([, target = '']) => target);
  return targets.filter((target) => {
    if (/^https?:/.test(target)) return false;
    const [path = '', anchor] = target.split('#');
    const file = join(folder, path);
    if (!existsSync(file)) return true;
    if (anchor === undefined) return false;
    return !anchors(path === '' ? text : readFileSync(file, 'utf8')).includes(anchor);
  });
}

/** Returns the broken links of all documents below a directory. Throws if it contains no manual. */
export function deadManualLinks(root: string): readonly string[] {
  const pages = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.md'),
  );
  if (!pages.includes('docs/README.md')) throw new Error(`${root} contains no manual`);
  return pages.flatMap((page) => {
    const path = join(root, page);
    return deadLinks(readFileSync(path, 'utf8'), dirname(path)).map((link) => `${page}: ${link}`);
  });
}

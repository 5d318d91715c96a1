// Renders the pages with Eleventy, and adds the images, the style sheet and the search.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import Eleventy from '@11ty/eleventy';
import { layout, SEARCH_PAGE } from './layout.mjs';
import { createMarkdown } from './markdown.mjs';
import { navigationOf, sectionsOf, targetsOf } from './outline.mjs';
import { findSource, INDEX, markdownOf, pagesBelow } from './sources.mjs';

const HERE = import.meta.dirname;
const ASSETS = {
  'assets/site.css': 'assets/site.css',
  'assets/search.js': 'assets/search.js',
  'assets/minisearch.js': 'node_modules/minisearch/dist/umd/index.js',
  'assets/minisearch-license.txt': 'node_modules/minisearch/LICENSE.txt',
};

/**
 * @typedef {object} Page
 * @property {import('./sources.mjs').Source} source
 * @property {string} title
 * @property {string} text
 * @property {import('./markdown.mjs').Token[]} tokens
 * @property {import('./outline.mjs').Section[]} sections
 */

/**
 * Returns the content of each file of the site, by its path.
 * @param {string} root
 * @returns {Promise<Map<string, string | Buffer>>}
 */
export async function renderSite(root) {
  if (findSource(root, INDEX) === undefined) throw new Error(`${root} has no ${INDEX}`);
  const markdown = createMarkdown(root);
  const { pages, images } = readManual(root, markdown);
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return new Map([
    ...(await renderPages(pages, markdown, version)),
    ...images.map(({ path, url }) => [url, readFileSync(join(root, path))]),
    ...Object.entries(ASSETS).map(([url, path]) => [url, readFileSync(join(HERE, path))]),
    ['assets/sections.js', searchData(pages)],
  ]);
}

/**
 * Reads the pages in `docs`, and everything to which they link, directly or not. The index comes first.
 * @param {string} root
 * @param {import('markdown-it').default} markdown
 */
function readManual(root, markdown) {
  const found = new Map();
  const add = (source) => found.set(source.path, source);
  for (const path of [INDEX, ...pagesBelow(root, 'docs')]) {
    const source = findSource(root, path);
    if (source === undefined) throw new Error(`${path} does not link to a file in the checkout`);
    if (source.kind !== 'code') add(source);
  }
  const pages = [];
  // The loop also visits the entries that it adds.
  for (const source of found.values()) {
    if (source.kind === 'image') continue;
    const text = markdownOf(root, source);
    const tokens = markdown.parse(text, { source });
    const sections = sectionsOf(tokens);
    const title = sections.find(({ tag }) => tag === 'h1')?.heading ?? source.path;
    pages.push({ source, title, text, tokens, sections });
    tokens.flatMap(targetsOf).forEach(add);
  }
  return { pages, images: [...found.values()].filter(({ kind }) => kind === 'image') };
}

/**
 * @param {Page[]} pages
 * @param {import('markdown-it').default} markdown
 * @param {string} version
 * @returns {Promise<[string, string][]>}
 */
async function renderPages(pages, markdown, version) {
  const navigation = navigationOf(pages[0].tokens);
  const titles = new Map(pages.map(({ source, title }) => [source.url, title]));
  titles.set('search.html', 'Search');
  const configure = (config) => {
    const addPage = (name, text, data) =>
      config.addTemplate(name, text, {
        ...data,
        layout: 'page.11ty.js',
        permalink: data.source.url,
      });
    config.setLibrary('md', markdown);
    // Eleventy disables indented code blocks, which GitHub renders.
    config.amendLibrary('md', (library) => library.enable('code'));
    config.addTemplate('_includes/page.11ty.js', (data) =>
      layout({ ...data, navigation, titles, version }),
    );
    // Without a template engine, `{{ x }}` stays text. The leading blank line rules out front matter.
    for (const { source, text, sections } of pages)
      addPage(`${source.url}.md`, `\n${text}`, { source, sections, templateEngineOverride: 'md' });
    addPage('search.html', SEARCH_PAGE, { source: { url: 'search.html' }, sections: [] });
  };
  // Eleventy reads its settings and further templates from the working directory.
  process.chdir(join(HERE, 'assets'));
  const eleventy = new Eleventy('.', '_site', { quietMode: true, config: configure });
  const rendered = await eleventy.toJSON();
  return rendered.map(({ outputPath, content }) => [outputPath.replace('./_site/', ''), content]);
}

/**
 * The data is a script, because a page that is opened from `file://` cannot fetch JSON.
 * @param {Page[]} pages
 */
function searchData(pages) {
  const entries = pages.flatMap(({ source, title, sections }) =>
    sections.map(({ tag, anchor, heading, text }) => ({
      url: tag === 'h1' ? source.url : `${source.url}#${anchor}`,
      title,
      heading,
      text,
    })),
  );
  return `window.SECTIONS = ${JSON.stringify(entries)};\n`;
}

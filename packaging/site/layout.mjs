// The HTML around each page.
import { posix } from 'node:path';
import MarkdownIt from 'markdown-it';
import { relativeUrl } from './sources.mjs';

const { escapeHtml } = new MarkdownIt().utils;
const SECTIONS_FOR_CONTENTS = 5;

/**
 * @typedef {object} View
 * @property {string} content
 * @property {{ url: string }} source
 * @property {import('./outline.mjs').Section[]} sections
 * @property {import('./outline.mjs').Group} navigation
 * @property {Map<string, string>} titles The title of each page, by its URL.
 * @property {string} version
 */

/** @param {View} view */
export function layout(view) {
  const { content, source, sections, navigation, titles, version } = view;
  const to = (url) => relativeUrl(source.url, url);
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(titles.get(source.url))} · Holdfast ${escapeHtml(version)}</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="${to('assets/site.css')}">
</head>
<body>
<header>
<a class="home" href="${to('index.html')}">Holdfast <span>${escapeHtml(version)}</span></a>
<form role="search" action="${to('search.html')}">
<input type="search" name="q" placeholder="Search" aria-label="Search the manual">
</form>
<a class="menu" href="#site:navigation">Pages</a>
</header>
<main>
${content.replace('</h1>', (end) => end + contents(sections))}
</main>
<nav id="site:navigation" aria-label="Pages">
${groupItems(navigation, view)}
</nav>
</body>
</html>
`;
}

/** @param {import('./outline.mjs').Section[]} sections */
function contents(sections) {
  const items = sections
    .filter(({ tag }) => tag === 'h2')
    .map(
      ({ anchor, heading }) =>
        `<li><a href="#${escapeHtml(anchor)}">${escapeHtml(heading)}</a></li>`,
    );
  if (items.length < SECTIONS_FOR_CONTENTS) return '';
  return `\n<details class="contents"><summary>On this page</summary><ul>${items.join('')}</ul></details>`;
}

/**
 * @param {import('./outline.mjs').Group} group
 * @param {View} view
 * @returns {string}
 */
function groupItems({ urls, groups }, view) {
  const here = view.source.url;
  // The navigation does not list every page, such as each decision record, but it lists their directory.
  const isHere = (url) => url === here || url === `${posix.dirname(here)}/index.html`;
  const isOpen = (group) => group.urls.some(isHere) || group.groups.some(isOpen);
  const links = [...new Set(urls)].map((url) => {
    const current = url === here ? ' aria-current="page"' : '';
    return `<li><a href="${relativeUrl(here, url)}"${current}>${escapeHtml(view.titles.get(url))}</a></li>`;
  });
  const folded = groups.map(
    (group) =>
      `<li><details${isOpen(group) ? ' open' : ''}><summary>${escapeHtml(group.title)}</summary>${groupItems(group, view)}</details></li>`,
  );
  return `<ul>${[...links, ...folded].join('\n')}</ul>`;
}

export const SEARCH_PAGE = `<h1>Search</h1>
<p id="status" role="status">The search needs JavaScript.</p>
<ol id="results"></ol>
<script defer src="assets/minisearch.js"></script>
<script defer src="assets/sections.js"></script>
<script defer src="assets/search.js"></script>
`;

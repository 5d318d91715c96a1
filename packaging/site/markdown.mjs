// Configures markdown-it: GitHub's anchors, links between the pages of the site, and no HTML from the text.
import { posix } from 'node:path';
import { unescape } from 'node:querystring';
import Slugger from 'github-slugger';
import MarkdownIt from 'markdown-it';
import { findSource, relativeUrl } from './sources.mjs';

/** @typedef {import('markdown-it').Token} Token */
/** @typedef {import('./sources.mjs').Source} Source */

export const EXTERNAL = /^([a-z][a-z\d+.-]*:|\/\/)/i;

/** @param {Token} inline */
export function textOf(inline) {
  return inline.children
    .map(({ type, content }) => (type.endsWith('break') ? ' ' : content))
    .join('');
}

/**
 * Returns a renderer whose environment must have the page's `source`. Each link to another file of the site gets
 * that file as `meta.target`.
 * @param {string} root
 */
export function createMarkdown(root) {
  const markdown = new MarkdownIt({ html: false });
  const { escapeHtml } = markdown.utils;
  markdown.core.ruler.push('site', (state) => {
    state.tokens = withoutComments(state.tokens);
    addAnchors(state.tokens);
    for (const { children } of state.tokens) rewriteLinks(root, state.env.source, children ?? []);
  });
  Object.assign(markdown.renderer.rules, {
    table_open: () => '<div class="table" tabindex="0"><table>\n',
    table_close: () => '</table></div>\n',
    code_link_open: () => '',
    code_link_close: (tokens, index) =>
      ` <span class="source">(source: <code>${escapeHtml(tokens[index].meta.path)}</code>)</span>`,
  });
  return markdown;
}

/** @param {Token[]} tokens */
function withoutComments(tokens) {
  const isComment = (index) =>
    tokens[index - 1]?.type === 'paragraph_open' &&
    /^<!--((?!-->).)*-->$/s.test(tokens[index]?.content ?? '');
  return tokens.filter((_, index) => ![index - 1, index, index + 1].some(isComment));
}

/** @param {Token[]} tokens */
function addAnchors(tokens) {
  const slugger = new Slugger();
  for (const [index, token] of tokens.entries())
    if (token.type === 'heading_open') token.attrSet('id', slugger.slug(textOf(tokens[index + 1])));
}

/**
 * A link to a missing file stays as it is, and the check of the finished site reports it.
 * @param {string} root
 * @param {Source} source
 * @param {Token[]} tokens
 */
function rewriteLinks(root, source, tokens) {
  const directory = source.kind === 'directory' ? source.path : posix.dirname(source.path);
  for (const [index, token] of tokens.entries()) {
    const attribute = token.type === 'image' ? 'src' : 'href';
    const [, path, anchor] = /^([^#]*)(.*)$/.exec(token.attrGet(attribute) ?? '');
    if (path === '' || EXTERNAL.test(path)) continue;
    const target = findSource(root, posix.join(directory, unescape(path)));
    if (target === undefined) continue;
    if (target.kind !== 'code') {
      token.attrSet(attribute, relativeUrl(source.url, target.url) + anchor);
      token.meta = { target };
    } else if (token.type === 'link_open') {
      const close = tokens.slice(index).find(({ type }) => type === 'link_close');
      token.type = 'code_link_open';
      Object.assign(close, { type: 'code_link_close', meta: { path: target.path } });
    }
  }
}

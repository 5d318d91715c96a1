// Reads the structure of parsed pages: their sections for the search, and the navigation from the manual's index.
import { textOf } from './markdown.mjs';

/** @typedef {import('./markdown.mjs').Token} Token */
/** @typedef {{ tag: string, anchor: string, heading: string, text: string }} Section */
/** @typedef {{ title: string, urls: string[], groups: Group[] }} Group */

/**
 * Returns the files of the site to which a token links.
 * @param {Token} token
 * @returns {import('./sources.mjs').Source[]}
 */
export function targetsOf({ children }) {
  return (children ?? []).flatMap(({ meta }) => meta?.target ?? []);
}

/**
 * @param {Token[]} tokens
 * @returns {Section[]}
 */
export function sectionsOf(tokens) {
  const sections = [{ tag: '', anchor: '', heading: '', text: '' }];
  for (const [index, token] of tokens.entries()) {
    const before = tokens[index - 1];
    const text = token.type === 'inline' ? textOf(token) : token.content;
    if (before?.type === 'heading_open')
      sections.push({ tag: before.tag, anchor: before.attrGet('id'), heading: text, text: '' });
    else if (text !== '') sections.at(-1).text += `${text.replace(/\s+/g, ' ')} `;
  }
  return sections.filter(({ heading, text }) => heading !== '' || text !== '');
}

/**
 * Each level 2 heading of the index begins a group, and each level 3 heading a group within it.
 * @param {Token[]} tokens
 * @returns {Group}
 */
export function navigationOf(tokens) {
  const addGroup = (parent, token) => {
    parent.groups.push({ title: textOf(token), urls: [], groups: [] });
    return parent.groups.at(-1);
  };
  const top = { title: '', urls: [], groups: [] };
  let part = top;
  let group = top;
  for (const [index, token] of tokens.entries()) {
    if (token.type !== 'inline') continue;
    const urls = targetsOf(token).map(({ url }) => url);
    const { tag } = tokens[index - 1];
    if (tag === 'h2') group = part = addGroup(top, token);
    else if (tag === 'h3') group = addGroup(part, token);
    else group.urls.push(...urls.filter((url) => url.endsWith('.html')));
  }
  return top;
}

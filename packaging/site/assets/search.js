// Searches the sections of the manual in the browser. The query is in the URL, so a search can be bookmarked.
/* global document, history, location, MiniSearch, SECTIONS */
const RESULTS_MAX = 40;
const EXCERPT_LENGTH = 220;
/** The specifications describe other programs, and the changelog earlier releases, so their sections come last. */
const WEIGHTS = [
  [/^(internals\/spec\/|project\/CHANGELOG)/, 0.1],
  [/^(internals|project)\//, 0.4],
  [/^guide\//, 1.3],
];

const input = document.querySelector('input[name=q]');
const index = new MiniSearch({
  fields: ['title', 'heading', 'text'],
  searchOptions: { combineWith: 'AND', prefix: true, boost: { heading: 3, title: 1.5 } },
});

/**
 * The index splits `resume-policy` into two words, so sections with the exact text rank higher. So does the beginning
 * of a page whose title has that text.
 * @param {string} query
 */
function search(query) {
  const exact = index.search(query);
  const matches = exact.length > 0 ? exact : index.search(query, { fuzzy: 0.2 });
  return matches
    .map(({ id, score, terms }) => {
      const section = SECTIONS[id];
      const weight = WEIGHTS.find(([pattern]) => pattern.test(section.url))?.[1] ?? 1;
      const hasPhrase = `${section.heading} ${section.text}`.toLowerCase().includes(query);
      const isTopic =
        section.heading === section.title && section.title.toLowerCase().includes(query);
      return { section, terms, score: score * weight * (hasPhrase ? 5 : 1) * (isTopic ? 3 : 1) };
    })
    .sort((a, b) => b.score - a.score);
}

/**
 * @param {string} tag
 * @param {(Node | string)[]} children
 */
function element(tag, ...children) {
  const result = document.createElement(tag);
  result.append(...children);
  return result;
}

/**
 * Returns the text around the first of `words` that it contains, with that word marked.
 * @param {string} text
 * @param {string[]} words
 */
function excerpt(text, words) {
  const lower = text.toLowerCase();
  const word = words.find((each) => lower.includes(each)) ?? '';
  const at = lower.indexOf(word);
  const start = at < EXCERPT_LENGTH / 3 ? 0 : text.lastIndexOf(' ', at - EXCERPT_LENGTH / 3) + 1;
  const end = `${text} `.indexOf(' ', Math.min(at + word.length + EXCERPT_LENGTH / 2, text.length));
  return element(
    'p',
    (start > 0 ? '… ' : '') + text.slice(start, at),
    element('mark', text.slice(at, at + word.length)),
    text.slice(at + word.length, end) + (end < text.length ? ' …' : ''),
  );
}

function showResults() {
  const query = input.value.trim().toLowerCase();
  const found = search(query);
  const items = found.slice(0, RESULTS_MAX).map(({ section, terms }) => {
    const { url, title, heading, text } = section;
    const link = element('a', heading === title ? title : `${title} › ${heading}`);
    link.href = url;
    return element('li', link, excerpt(text, [query, ...terms]));
  });
  document.getElementById('results').replaceChildren(...items);
  const shown = found.length > items.length ? ` (the first ${items.length} are shown)` : '';
  document.getElementById('status').textContent =
    query === ''
      ? 'Enter a word, a command, an option or a code.'
      : `Sections that match “${input.value.trim()}”: ${found.length}${shown}`;
}

input.value = new URLSearchParams(location.search).get('q') ?? '';
input.focus();
document.getElementById('status').textContent = 'Indexing the manual …';
index
  .addAllAsync(
    SECTIONS.map((section, id) => ({ ...section, id })),
    { chunkSize: 200 },
  )
  .then(() => {
    showResults();
    input.addEventListener('input', () => {
      showResults();
      history.replaceState(null, '', `?${new URLSearchParams({ q: input.value })}`);
    });
  });

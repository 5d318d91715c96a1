import { missing } from '@holdfast/base/test/needs.js';
import { childElements, newXmlElement, emptyCib, parseXml, type XmlElement } from '@holdfast/cib';
import t from 'tap';
import { findCrmObject, cibSectionElements } from '#src/draft/cib-objects.js';
import { putCrmObject } from '#src/draft/put.js';
import { selectCrmObjects, showCrmObjects } from '#src/draft/select.js';
import { parseCrmObject } from '#src/syntax/parse.js';
import { splitCommandLine } from '#src/syntax/tokens.js';

type ElementCase = {
  id: string;
  input: string;
  prior?: string[];
  expect: 'accept' | 'reject';
  expected_xml?: string;
  expected_show?: string;
};
import { readCrmshRecording } from './support/crmsh-cases.js';

const skip = missing({ cases: ['crmsh-recordings'] });

/** Lines that crmsh accepts and Holdfast intentionally rejects, each with the reason. */
const REFUSED_ON_PURPOSE: Readonly<Record<string, string>> = {
  'group group-1 params a=b': 'a group of nothing',
};

function must<Value>(result: { ok: true; value: Value } | { ok: false; fault: unknown }): Value {
  if (!result.ok) throw new Error(JSON.stringify(result.fault));
  return result.value;
}

function apply(cib: XmlElement, line: string): XmlElement {
  return must(putCrmObject(cib, must(parseCrmObject(must(splitCommandLine(line))))));
}

/**
 * Returns the form in which cases are compared: attributes and nvpairs are sorted, and members of groups and clones
 * are omitted.
 */
function canonical(object: XmlElement, isRoot = true): unknown {
  const attributes = Object.entries(object.attributes).sort(([a], [b]) => (a < b ? -1 : 1));
  const children = childElements(object)
    .filter(({ name }) => name !== 'crmsh-ref' && !(isRoot && /^(primitive|group)$/.test(name)))
    .map((child) => canonical(child, false));
  if (/attributes$|utilization|property_set/.test(object.name)) {
    children.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
  }
  return [object.name, attributes, ...children];
}

/** Returns the element that a line creates, in a configuration that contains everything the line refers to. */
function made(line: string, prior: readonly string[]): XmlElement | undefined {
  let cib = emptyCib();
  for (const each of prior) cib = apply(cib, each);
  const parsed = must(parseCrmObject(must(splitCommandLine(line))));
  switch (parsed.kind) {
    case 'op': {
      cib = apply(cib, `primitive ${parsed.resource} Dummy`);
      const after = must(putCrmObject(cib, parsed));
      const operations = childElements(
        findCrmObject(after, parsed.resource) ?? after,
        'operations',
      );
      const op = childElements(operations[0] ?? after).at(-1);
      return op && newXmlElement('op', { ...op.attributes, rsc: parsed.resource });
    }
    case 'topology': {
      const targeted = parsed.levels.filter(({ target }) => target !== undefined);
      const after = must(putCrmObject(cib, { ...parsed, levels: targeted }));
      return newXmlElement('fencing-topology', {}, cibSectionElements(after, 'fencing-topology'));
    }
    case 'set': {
      const [set] = cibSectionElements(must(putCrmObject(cib, parsed)), parsed.section);
      return set;
    }
    case 'node':
      return cibSectionElements(must(putCrmObject(cib, parsed)), 'nodes')[0];
    case 'resource':
    case 'constraint':
    case 'tag':
    case 'alert':
    case 'acl':
    case 'xml':
      return findCrmObject(must(putCrmObject(cib, parsed)), parsed.element.attributes['id'] ?? '');
  }
}

const cases = skip === false ? (readCrmshRecording('elements.json') as ElementCase[]) : [];

void t.test('every recorded line produces its recorded element', { skip }, (t) => {
  let count = 0;
  for (const each of cases.filter(({ expect }) => expect === 'accept')) {
    if (REFUSED_ON_PURPOSE[each.input] !== undefined) continue;
    count += 1;
    const expected = must(parseXml(each.expected_xml ?? ''));
    try {
      const actual = made(each.input, each.prior ?? []);
      t.same(actual && canonical(actual), canonical(expected), `${each.id}: ${each.input}`);
    } catch (error) {
      t.fail(`${each.id}: ${each.input}: ${String(error)}`);
    }
  }
  t.comment(`${String(count)} lines`);
  t.end();
});

void t.test('every line that crmsh rejects is rejected', { skip }, (t) => {
  for (const each of cases.filter(({ expect }) => expect === 'reject')) {
    // These cases were recorded from crmsh's parser alone. Its shell accepts `id=`.
    if (/^\w+ id=/.test(each.input)) continue;
    const words = splitCommandLine(each.input);
    const parsed = words.ok ? parseCrmObject(words.value) : words;
    t.notOk(parsed.ok, `${each.id}: ${each.input}`);
  }
  t.end();
});

void t.test('the output of show recreates the same object', { skip }, (t) => {
  for (const each of cases.filter(({ expect }) => expect === 'accept')) {
    if (
      REFUSED_ON_PURPOSE[each.input] !== undefined ||
      /^(monitor|fencing_topology)/i.test(each.input)
    )
      continue;
    let cib = emptyCib();
    for (const line of each.prior ?? []) cib = apply(cib, line);
    cib = apply(cib, each.input);
    const request = { before: cib, cib };
    const text = showCrmObjects(request, must(selectCrmObjects(request, [])));
    let again = emptyCib();
    for (const line of text.replaceAll('\\\n', ' ').split('\n'))
      if (line !== '') again = apply(again, line);
    const second = { before: again, cib: again };
    t.equal(showCrmObjects(second, must(selectCrmObjects(second, []))), text, each.input);
  }
  t.end();
});

void t.test('objects are shown as in crmsh', { skip }, (t) => {
  let same = 0;
  let all = 0;
  const different: string[] = [];
  for (const each of cases) {
    if (
      each.expected_show === undefined ||
      each.expected_show === '' ||
      REFUSED_ON_PURPOSE[each.input] !== undefined
    )
      continue;
    if (/^fencing_topology$/.test(each.expected_show)) continue;
    all += 1;
    let cib = emptyCib();
    for (const line of each.prior ?? []) cib = apply(cib, line);
    const before = cib;
    cib = apply(cib, each.input);
    const request = { before, cib };
    const objects = must(selectCrmObjects(request, ['changed'])).filter(
      ({ name, attributes }) =>
        !(each.prior ?? []).some(
          (line) => name === 'primitive' && line.startsWith(`primitive ${attributes['id'] ?? ''} `),
        ),
    );
    const text = showCrmObjects(request, objects)
      .replaceAll(/ \\\n\t/g, ' ')
      .trim();
    if (text === each.expected_show.replaceAll(/ {2,}/g, ' ')) same += 1;
    else different.push(`${each.expected_show}\n      ${text}`);
  }
  t.ok(same >= all - 10, `${String(same)} of ${String(all)} are identical`);
  if (process.env['SHOW_DIFFERENT'] !== undefined) for (const each of different) t.comment(each);
  t.end();
});

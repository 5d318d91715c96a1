/** Tests that the fast parser agrees with the strict parser on every document that it accepts. */
import * as fc from 'fast-check';
import t from 'tap';
import { parseXmlStrictly } from '#src/xml/parse.js';
import { parsePlainXml } from '#src/xml/plain.js';
import { COLLECTIONS } from './support/cases.js';

const LIMITS = { lengthMax: 1_000_000, depthMax: 4 };

/** Fragments that produce well-formed and malformed documents about equally often. */
const piece = fc.constantFrom(
  ...['<a>', '</a>', '<b c="1">', "<b c='&lt;' d = '2'/>", '</b>', '<a b="1"b="2"/>', '<a/ >'],
  ...['<!--x-->', '<!-- a--b -->', '<!--->', ' ', '\n', 'text', '&amp;', '&#10;', '&', ']]>', '>'],
  ...[
    '<![CDATA[x]]>',
    '<?x y?>',
    '<a\tb\n=\n"1"\n>',
    '<a b="1\n2">',
    '<1/>',
    '<a b="<"/>',
    '</a >',
  ],
  ...[
    '<?xml version="1.0"?>',
    '<a a="1" a="2"/>',
    'é',
    '\r',
    '<a:b/>',
    '<__proto__ __proto__="1"/>',
  ],
  // Elements that differ only slightly from one another.
  ...['<p a="1" b="2"/>', '<p a="3" b="2"/>', '<p a="1" b="&lt;"></p>', '<p a="1" b="é"/>'],
  ...['<p a="12345678" b="2"/>', '<p a="1234567" b="2"/>', '<p a="" b="23"/>', '<p a="1" b="2" />'],
  ...['<p a="1\' b="2"/>', '<p a="123', '<p a="1" b="2', '<p a="1" b=', '<p a="1" c="2"/>'],
  ...['<p a="1" b="2" c="3"/>', '<p a="1"/>', '<p a="1"b="2"/>', '<p a="1" a="2"/>', "<p a='1'/>"],
);

void t.test(
  'documents that the fast parser accepts are parsed identically by the strict parser',
  async (t) => {
    let read = 0;
    const document = fc
      .array(piece, { maxLength: 8 })
      .chain((inside) =>
        fc.constantFrom(
          inside.join(''),
          `<a>${inside.join('')}</a>`,
          `<a x="${inside.join('')}"/>`,
        ),
      );
    await fc.assert(
      fc.property(document, (text) => {
        const plain = parsePlainXml(text, LIMITS.depthMax);
        if (plain === undefined) return;
        read += 1;
        const strict = parseXmlStrictly(text, LIMITS);
        t.ok(strict.ok, `well-formed for both: ${text}`);
        if (strict.ok) t.same(plain, strict.value, text);
      }),
      { numRuns: 3000, seed: 1 },
    );
    t.ok(read > 100, `the fast parser accepted ${read} documents`);
  },
);

for (const { name: collection, skip, cases } of COLLECTIONS) {
  void t.test(`both parsers agree on the ${collection} CIBs`, { skip }, (t) => {
    let plainCount = 0;
    for (const { name, text } of cases()) {
      const strict = parseXmlStrictly(text, { lengthMax: 1e9, depthMax: 100 });
      const plain = parsePlainXml(text, 100);
      if (plain === undefined) continue;
      plainCount += 1;
      t.same({ ok: true, value: plain }, strict, name);
    }
    t.ok(plainCount > 0, 'the fast parser accepts some of them');
    t.end();
  });
}

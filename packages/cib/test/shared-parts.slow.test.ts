/** Tests that caching the unchanged parts of a configuration gives the same results as processing it from scratch. */
import * as fc from 'fast-check';
import t from 'tap';
import {
  changeChild,
  childElements,
  cibConfigurationElement,
  firstChild,
  formatCib,
  formatXml,
  readConfiguration,
  verifyConfiguration,
  withAttributes,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { cibWith, COLLECTIONS, parsed } from './support/cases.js';

type Edit = {
  readonly section: number;
  readonly object: number;
  readonly kind: 'remove' | 'rename' | 'repeat' | 'hide-inside';
};

const drawnEdits = fc.array(
  fc.record({
    section: fc.nat(9),
    object: fc.nat(200),
    kind: fc.constantFrom('remove', 'rename', 'repeat', 'hide-inside'),
  }),
  { minLength: 1, maxLength: 3 },
);

/** Changes one object in one section. All other objects keep their identity. */
function edited(cib: XmlElement, { section, object, kind }: Edit): XmlElement {
  return changeChild(cib, 'configuration', (configuration) => {
    const sections = childElements(configuration);
    const chosen = sections[section % Math.max(1, sections.length)];
    if (chosen === undefined || chosen.children.length === 0) return configuration;
    const at = object % chosen.children.length;
    const children = chosen.children.flatMap((child, index) => {
      if (index !== at || child.kind !== 'element') return child;
      switch (kind) {
        case 'remove':
          return [];
        case 'rename':
          return withAttributes(child, { id: 'renamed' });
        case 'repeat':
          return [child, child];
        case 'hide-inside':
          return withChildren(child, child.children.slice(1));
      }
    });
    return withChildren(
      configuration,
      configuration.children.map((each) => (each === chosen ? withChildren(each, children) : each)),
    );
  });
}

function readingOf(cib: XmlElement): string {
  return JSON.stringify([readConfiguration(cib), verifyConfiguration(cib)]);
}

for (const { name: collection, skip, cases } of COLLECTIONS) {
  void t.test(
    `caching does not affect reading, verifying or formatting edited ${collection} CIBs`,
    { skip },
    async (t) => {
      const all = cases().filter(({ text }) => text.length < 40_000);
      const drawn = fc.tuple(fc.nat(all.length - 1), drawnEdits);
      const isAlike = ([index, edits]: readonly [number, readonly Edit[]]): void => {
        let cib = parsed(all[index]?.text ?? '<cib/>');
        readingOf(cib);
        formatCib(cib);
        for (const edit of edits) {
          cib = edited(cib, edit);
          const text = formatXml(cib);
          const alone = readingOf(parsed(text));
          if (formatCib(cib) !== text)
            throw new Error(`${all[index]?.name ?? ''} is written otherwise`);
          if (readingOf(cib) !== alone)
            throw new Error(`${all[index]?.name ?? ''} is read otherwise`);
        }
      };
      await t.resolves(fc.assert(fc.property(drawn, isAlike), { numRuns: 200 }));
    },
  );
}

void t.test('an object is read again when an object that it references changes', (t) => {
  const set = (value: string): string =>
    `<primitive id="a" class="ocf" provider="p" type="D"><meta_attributes id="m"><nvpair id="n" name="priority" value="${value}"/></meta_attributes></primitive>`;
  const before = cibWith(
    `<resources>${set('1')}<primitive id="b" class="ocf" provider="p" type="D"><meta_attributes id-ref="m"/></primitive></resources>`,
  );
  const valueIn = (cib: XmlElement): string | undefined =>
    readConfiguration(cib).configuration.resources[1]?.meta[0]?.pairs[0]?.value;
  t.equal(valueIn(before), '1');
  const [changed] = childElements(parsed(`<resources>${set('2')}</resources>`));
  const after = changeChild(before, 'configuration', (configuration) =>
    changeChild(configuration, 'resources', (resources) =>
      withChildren(resources, [changed ?? resources, ...resources.children.slice(1)]),
    ),
  );
  const untouched = (cib: XmlElement): unknown =>
    firstChild(cibConfigurationElement(cib), 'resources')?.children[1];
  t.equal(untouched(after), untouched(before));
  t.equal(valueIn(after), '2');
  t.end();
});

/**
 * Generates small random CIBs and operations. Both use only a few names and IDs, so that operations often match an
 * element.
 */
import * as fc from 'fast-check';
import type { CibOperation, CibScope, XmlElement } from '@holdfast/cib';

const SECTIONS = ['crm_config', 'nodes', 'resources', 'constraints'];

const name = fc.constantFrom('a', 'b');
const id = fc.constantFrom(undefined, 'i1', 'i2', 'i3', 'i4');
const value = fc.constantFrom('u', 'v', 'U', "it's", '<&">', '7', '');
/** Attributes are sorted, because `crm_diff` treats a different order as a change. */
const attributes = fc
  .dictionary(fc.constantFrom('x', 'y', 'score'), value, { maxKeys: 2 })
  .map((drawn) => Object.fromEntries(Object.entries(drawn).sort()));

/** Generates a tree that is at most `levels` deep. */
export function drawnElement(levels: number, ids = id): fc.Arbitrary<XmlElement> {
  const children =
    levels <= 1 ? fc.constant([]) : fc.array(drawnElement(levels - 1, ids), { maxLength: 3 });
  return fc
    .record({ name, id: ids, attributes, children })
    .map(({ name: elementName, id: ownId, attributes: others, children: inside }) => ({
      kind: 'element' as const,
      name: elementName,
      attributes: { ...(ownId === undefined ? {} : { id: ownId }), ...others },
      children: inside,
    }));
}

function element(elementName: string, children: readonly XmlElement[]): XmlElement {
  return { kind: 'element', name: elementName, attributes: {}, children };
}

export const drawnCib: fc.Arbitrary<XmlElement> = cibOf(
  fc.array(drawnElement(2), { maxLength: 3 }),
);

/** Generates CIBs in which siblings are distinguishable, as in a schema-valid CIB. */
export const drawnTidyCib: fc.Arbitrary<XmlElement> = cibOf(tidyChildren(3));

function tidyChildren(levels: number): fc.Arbitrary<readonly XmlElement[]> {
  const children = levels <= 1 ? fc.constant([]) : tidyChildren(levels - 1);
  const drawn = fc
    .tuple(drawnElement(1, fc.constantFrom('i1', 'i2', 'i3', 'i4')), children)
    .map(([parent, inside]) => ({
      ...parent,
      // Keep at most one attribute besides the ID: when an attribute is removed, crm_diff sets those after it again.
      attributes: Object.fromEntries(Object.entries(parent.attributes).slice(0, 2)),
      children: inside,
    }));
  const key = (each: XmlElement): string => `${each.name} ${each.attributes['id'] ?? ''}`;
  return fc.uniqueArray(drawn, { selector: key, maxLength: 4 });
}

function cibOf(children: fc.Arbitrary<readonly XmlElement[]>): fc.Arbitrary<XmlElement> {
  return fc.tuple(...SECTIONS.map(() => children)).map((sections) => ({
    kind: 'element',
    name: 'cib',
    attributes: {
      crm_feature_set: '3.16.1',
      'validate-with': 'none',
      epoch: '5',
      num_updates: '3',
      admin_epoch: '1',
    },
    children: [
      element(
        'configuration',
        sections.map((children, index) => element(SECTIONS[index] ?? '', children)),
      ),
      element('status', []),
    ],
  }));
}

const section: fc.Arbitrary<CibScope> = fc
  .constantFrom('cib', 'configuration', 'status', 'alerts', ...SECTIONS)
  .map((sectionName) => ({ kind: 'section', name: sectionName }));

const expression = fc.constantFrom(
  '//a',
  '//b[@id]',
  "//a[@id='i1']|//b[@id='i2']",
  '//resources/*[2]',
  '//*[@x="u" and not(@y)]',
  '//a/b',
  '//nosuch',
  '//a/@x',
  '/cib/configuration/*[last()]/*',
  '//*[count(*)>1]',
  '//b/..',
  "//*[starts-with(@id,'i') or @score=7]",
);

const scope = fc.oneof(
  { weight: 3, arbitrary: section },
  {
    weight: 1,
    arbitrary: expression.map((text): CibScope => ({ kind: 'xpath', expression: text })),
  },
);

const counting = fc.constantFrom('score++', 'score+=5', 'x++', '1');

/** Input for operations. It sometimes contains an increment, or is wrapped in a section element. */
const data: fc.Arbitrary<XmlElement> = fc.oneof(
  { weight: 4, arbitrary: drawnElement(2) },
  {
    weight: 1,
    arbitrary: fc.tuple(drawnElement(1), counting).map(([drawn, score]) => ({
      ...drawn,
      attributes: { ...drawn.attributes, score },
    })),
  },
  {
    weight: 1,
    arbitrary: fc
      .tuple(fc.constantFrom(...SECTIONS), fc.array(drawnElement(1), { maxLength: 2 }))
      .map(([sectionName, children]) => element(sectionName, children)),
  },
);

export const drawnOperation: fc.Arbitrary<CibOperation> = fc.oneof(
  fc.record({ kind: fc.constant('create' as const), scope: section, data }),
  fc.record({ kind: fc.constant('modify' as const), scope, data, mayCreate: fc.boolean() }),
  fc.record({ kind: fc.constant('replace' as const), scope, data }),
  fc.record({ kind: fc.constant('delete' as const), scope, data }),
  fc.record({ kind: fc.constant('delete-all' as const), scope, data }),
  fc.constantFrom<CibOperation>({ kind: 'bump' }, { kind: 'erase' }),
);

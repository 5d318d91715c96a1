/** Tests applying a change to a document that has been modified concurrently. */
import * as fc from 'fast-check';
import t from 'tap';
import {
  applyCibChange,
  type CibChange,
  cibChangeBetween,
  changedCibParts,
  cibChangeReferenceFault,
  describeCibChangeConflict,
  formatXml,
  isEmptyCibChange,
  sameXml,
  type XmlElement,
} from '@holdfast/cib';
import { COLLECTIONS, parsed } from './support/cases.js';
import { drawnTidyCib } from './support/drawn-cibs.js';

const read = (inside: string): XmlElement => parsed(`<configuration>${inside}</configuration>`);

/**
 * Returns the change as other members receive it, and checks that the changed parts alone, which are all that a
 * client sends, yield the same change.
 */
function changeFrom(before: XmlElement, after: XmlElement): CibChange {
  const change = cibChangeBetween(before, after);
  const parts = changedCibParts({ before, after });
  const sent = [parts.before, parts.after].map((part) => parsed(formatXml(part)));
  const read = cibChangeBetween(sent[0] ?? before, sent[1] ?? after);
  if (JSON.stringify(read) !== JSON.stringify(change))
    throw new Error(`${JSON.stringify(read)} is not ${JSON.stringify(change)}`);
  return JSON.parse(JSON.stringify(change)) as CibChange;
}

const SET = (...names: readonly string[]): string =>
  `<crm_config><cluster_property_set id="s">${names
    .map((name) => `<nvpair id="s-${name[0] ?? ''}" value="${name.slice(1)}"/>`)
    .join('')}</cluster_property_set></crm_config>`;
const members = (ids: string): string =>
  Array.from(ids, (id) => `<primitive id="${id}"/>`).join('');
const GROUP = (ids: string, attributes = ''): string =>
  `<resources><group id="g"${attributes}>${members(ids)}</group></resources>`;
const RESOURCES = (ids: string): string => `<resources>${members(ids)}</resources>`;

void t.test('independent changes are merged, and conflicts are reported', (t) => {
  const rows: readonly {
    why: string;
    was: string;
    ours: string;
    theirs: string;
    want: string | { readonly conflict: string };
  }[] = [
    {
      why: 'values of a set',
      was: SET('a1'),
      ours: SET('a1', 'b1'),
      theirs: SET('a2', 'c1'),
      want: SET('a2', 'c1', 'b1'),
    },
    {
      why: 'one value',
      was: SET('a1'),
      ours: SET('a2'),
      theirs: SET('a3'),
      want: { conflict: 's-a' },
    },
    { why: 'the same change', was: SET('a1'), ours: SET('a2'), theirs: SET('a2'), want: SET('a2') },
    {
      why: 'changed and deleted',
      was: SET('a1', 'b1'),
      ours: SET('a2', 'b1'),
      theirs: SET('b1'),
      want: { conflict: 's-a' },
    },
    {
      why: 'deleted and changed',
      was: SET('a1', 'b1'),
      ours: SET('b1'),
      theirs: SET('a2', 'b1'),
      want: { conflict: 's-a' },
    },
    {
      why: 'members, and an attribute',
      was: GROUP('ab'),
      ours: GROUP('abc'),
      theirs: GROUP('ab', ' x="1"'),
      want: GROUP('abc', ' x="1"'),
    },
    {
      why: 'the order of members',
      was: GROUP('abc'),
      ours: GROUP('bac'),
      theirs: GROUP('acb'),
      want: { conflict: 'g' },
    },
    {
      why: 'two new members: which one starts first is for people to say',
      was: GROUP('ab'),
      ours: GROUP('abc'),
      theirs: GROUP('abd'),
      want: { conflict: 'g' },
    },
    {
      why: 'new resources stay where they were put, as far as their neighbours are there',
      was: RESOURCES('abc'),
      ours: RESOURCES('axbcy'),
      theirs: RESOURCES('abcz'),
      want: RESOURCES('axbczy'),
    },
    {
      why: 'a neighbour is gone',
      was: RESOURCES('abc'),
      ours: RESOURCES('axbc'),
      theirs: RESOURCES('ac'),
      want: RESOURCES('acx'),
    },
    {
      why: 'the same resource, made twice',
      was: RESOURCES('a'),
      ours: RESOURCES('ab'),
      theirs: '<resources><primitive id="a"/><primitive id="b" type="x"/></resources>',
      want: { conflict: 'b' },
    },
    {
      why: 'a set that is new to both',
      was: '',
      ours: SET('a1'),
      theirs: SET('b1'),
      want: SET('b1', 'a1'),
    },
    {
      why: 'a section that is new to one',
      was: '',
      ours: SET('a1'),
      theirs: GROUP('a'),
      want: GROUP('a') + SET('a1'),
    },
  ];
  for (const { why, was, ours, theirs, want } of rows) {
    const changed = applyCibChange(read(theirs), changeFrom(read(was), read(ours)));
    if (typeof want === 'string') t.same(changed, { ok: true, value: read(want) }, why);
    else
      t.equal(
        changed.ok ? formatXml(changed.value) : describeCibChangeConflict(changed.fault),
        `${want.conflict} was also changed by another client`,
        why,
      );
  }
  t.end();
});

void t.test('dangling references and duplicate IDs from concurrent changes are detected', (t) => {
  const START = '<resources><primitive id="a"/><primitive id="b"/></resources><constraints/>';
  const order = (first: string): string =>
    `<constraints><rsc_order id="o" first="${first}" then="b"/></constraints>`;
  const rows: readonly (readonly [string, string, string, string | undefined])[] = [
    ['ordered, and gone', START.replace('<constraints/>', order('a')), 'a', 'a no longer exists'],
    ['ordered, and there', START.replace('<constraints/>', order('b')), 'a', undefined],
    ['gone, and ordered', START.replace('<primitive id="a"/>', ''), order('a'), 'o refers to a'],
    ['gone, and another ordered', START.replace('<primitive id="a"/>', ''), order('b'), undefined],
    [
      'moved into a group, and ordered',
      START.replace('<primitive id="a"/>', '<group id="g"><primitive id="a"/></group>'),
      order('a'),
      undefined,
    ],
    [
      'two things of one name',
      START.replace(
        '<constraints/>',
        '<constraints><rsc_order id="x" first="a" then="b"/></constraints>',
      ),
      '<tags><tag id="x"/></tags>',
      'the ID x is already in use',
    ],
  ];
  for (const [why, ours, others, want] of rows) {
    const theirs =
      others === 'a'
        ? START.replace('<primitive id="a"/>', '')
        : others.startsWith('<tags>')
          ? START + others
          : START.replace('<constraints/>', others);
    const change = changeFrom(read(START), read(ours));
    const changed = applyCibChange(read(theirs), change);
    if (!changed.ok) throw new Error(why);
    t.equal(cibChangeReferenceFault(changed.value, change), want, why);
  }
  t.end();
});

void t.test('nodes and ACL targets may have the same ID as a resource', (t) => {
  const START = `${RESOURCES('ab')}<constraints><rsc_order id="o" first="a" then="b"/></constraints>`;
  const NODE = '<nodes><node id="a" uname="a"/></nodes>';
  const rows: readonly (readonly [string, string, string, string | undefined])[] = [
    ['a target comes', START, `${START}<acls><acl_target id="a"/></acls>`, undefined],
    ['a remote node comes', START, NODE + START, undefined],
    ['its resource comes', NODE, NODE + START, undefined],
    ['a remote node goes', NODE + START, START, undefined],
    [
      'its resource goes',
      NODE + START,
      NODE + START.replace('<primitive id="a"/>', ''),
      'o refers to a',
    ],
    [
      'a role comes',
      START,
      `${START}<acls><acl_role id="a"/></acls>`,
      'the ID a is already in use',
    ],
  ];
  for (const [why, before, after, want] of rows) {
    const change = changeFrom(read(before), read(after));
    t.equal(cibChangeReferenceFault(read(after), change), want, why);
  }
  t.end();
});

void t.test('a small change to a large configuration produces a small message', (t) => {
  const ids = Array.from({ length: 2000 }, (_, index) => `<primitive id="r${index}" type="x"/>`);
  const before = read(`<resources>${ids.join('')}</resources>`);
  const after = read(
    `<resources>${ids.join('').replace('id="r1000" type="x"', 'id="r1000" type="y"')}</resources>`,
  );
  const parts = changedCibParts({ before, after });
  t.ok(formatXml(parts.before).length + formatXml(parts.after).length < 500);
  t.end();
});

void t.test('many identical elements are compared quickly', (t) => {
  const alike = (count: number): XmlElement => read('<a/>'.repeat(count));
  const change = cibChangeBetween(alike(100_000), alike(100_001));
  t.match(change, { children: [{ kind: 'add', child: 'a  100001' }] });
  t.end();
});

void t.test(
  'without concurrent edits, applying a change reproduces the edited document',
  async (t) => {
    const leadsTo = (before: XmlElement, after: XmlElement): boolean => {
      const changed = applyCibChange(before, changeFrom(before, after));
      return changed.ok && sameXml(changed.value, after);
    };
    for (const [before, after] of await fc.sample(fc.tuple(drawnTidyCib, drawnTidyCib), {
      numRuns: 300,
    }))
      if (!t.ok(leadsTo(before, after), `${formatXml(before)}\n${formatXml(after)}`)) break;
    for (const { skip, cases } of COLLECTIONS) {
      if (skip !== false) continue;
      const every = cases()
        .filter((_, at) => at % 8 === 0)
        .map(({ text }) => parsed(text));
      t.equal(every.filter((cib, at) => !leadsTo(cib, every[at + 1] ?? cib)).length, 0);
    }
    const odd = parsed('<a constructor="1"><b/><b/><b x="1"/></a>');
    t.ok(leadsTo(odd, parsed('<a __proto__="2"><b x="1"/><b/></a>')));
    t.ok(isEmptyCibChange(cibChangeBetween(odd, parsed(formatXml(odd)))));
  },
);

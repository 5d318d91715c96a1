/** Tests that shown or saved configurations load back unchanged, using all recorded CIBs and some rare constructs. */
import { missing } from '@holdfast/base/test/needs.js';
import { formatXml, parseXml, type XmlElement } from '@holdfast/cib';
import {
  eraseDraft,
  everyCrmObject,
  shellNormalForm,
  showCrmObjects,
} from '@holdfast/crm-language';
import t from 'tap';
import { loadConfiguration, showConfiguration } from './support/configuration-lines.js';
import { givenCibs } from './support/given-cibs.js';

function read(xml: string): XmlElement {
  const parsed = parseXml(xml);
  if (!parsed.ok) throw new Error(parsed.fault.what);
  return parsed.value;
}

/** Returns the normal form of every object, sorted so that order does not matter. */
function meaning(cib: XmlElement): readonly string[] {
  return everyCrmObject(cib).map(shellNormalForm).sort();
}

function isKept(cib: XmlElement): boolean {
  const text = showConfiguration(cib);
  const next = loadConfiguration(eraseDraft(cib, true), text);
  return (
    showConfiguration(next) === text &&
    JSON.stringify(meaning(next)) === JSON.stringify(meaning(cib)) &&
    formatXml(read(formatXml(cib))) === formatXml(cib)
  );
}

void t.test(
  'all recorded CIBs survive a round trip',
  { skip: missing({ cases: ['pacemaker'] }) },
  (t) => {
    const all = givenCibs();
    t.ok(all.length > 550, `${all.length} CIBs`);
    t.same(
      all.filter(({ root }) => !isKept(root)).map(({ name }) => name),
      [],
    );
    t.end();
  },
);

const DUMMY = (id: string, inside = ''): string =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy">${inside}</primitive>`;
const VALUE = (value: string): string =>
  DUMMY(
    'a',
    `<instance_attributes id="i"><nvpair id="n" name="x" value="${value}"/></instance_attributes>`,
  );
const LEVEL = (id: string, target: string, index: number, devices: string): string =>
  `<fencing-level id="${id}" target="${target}" index="${index}" devices="${devices}"/>`;

const RARE: Readonly<Record<string, string>> = {
  'levels listed by index':
    LEVEL('1', 'n1', 1, 'a') +
    LEVEL('2', 'n2', 1, 'a') +
    LEVEL('3', 'n1', 2, 'a,b') +
    LEVEL('4', 'n2', 2, 'a,b'),
  'a level left out': LEVEL('1', 'n1', 3, 'a'),
};

void t.test('rare constructs survive a round trip', (t) => {
  const rows: Readonly<Record<string, string>> = {
    ...Object.fromEntries(
      Object.entries(RARE).map(([why, levels]) => [
        why,
        `<resources>${DUMMY('a')}${DUMMY('b')}</resources><fencing-topology>${levels}</fencing-topology>`,
      ]),
    ),
    'a line break': `<resources>${VALUE('1&#10;2 \\&#10;3')}</resources>`,
    'a carriage return': `<resources>${VALUE('1&#13;&#10;2')}</resources>`,
    'quotes of all kinds': `<resources>${VALUE('&quot;it&apos;s&quot; “so”')}</resources>`,
    'an invisible character': `<resources>${VALUE('1\u200b2')}</resources>`,
    'a future attribute': `<resources><group id="g" shape="round">${DUMMY('a')}${DUMMY('b')}</group></resources>`,
    'comments everywhere': `<resources><!-- x --><primitive id="a" class="ocf" provider="p" type="T"><!-- one
two --><operations><!--three--><op id="o" name="monitor" interval="9s"/></operations></primitive></resources>`,
    'a future element in defaults':
      '<op_defaults><meta_attributes id="d"><odd id="o"/></meta_attributes></op_defaults>',
    'a remote node and its resource': `<nodes><node id="a" uname="a" type="remote"/></nodes><resources>${DUMMY('a')}</resources>`,
  };
  for (const [why, inside] of Object.entries(rows))
    t.ok(isKept(read(`<cib><configuration>${inside}</configuration></cib>`)), why);
  t.end();
});

void t.test('a comment may contain consecutive hyphens, although XML forbids them', (t) => {
  const text = '#---- web ---\nprimitive a Dummy\n';
  const cib = loadConfiguration(read('<cib><configuration/></cib>'), text);
  t.equal(showConfiguration(read(formatXml(cib))), text);
  t.end();
});

void t.test('a secret is also masked in raw XML', (t) => {
  const cib = read(
    `<cib><configuration><resources><primitive id="a" class="ocf" provider="p" type="T" odd="1"><instance_attributes id="i"><nvpair id="n" name="password" value="s3cret"/></instance_attributes></primitive></resources></configuration></cib>`,
  );
  const shown = showCrmObjects({ before: cib, cib, privateNames: [] }, everyCrmObject(cib));
  t.match(shown, /^xml <primitive/);
  t.notMatch(shown, 's3cret');
  t.end();
});

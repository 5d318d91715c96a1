/**
 * The directory of third-party recorded cases. Every configuration in it is used, regardless of its original purpose.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SHARED } from '@holdfast/base/test/needs.js';
import { parseXml, type XmlElement } from '@holdfast/cib';

export const ALL_CASES = 'cases';
export const GIVEN_CASES = 'cases/crmsh';

/** Reads a JSON file of recorded cases, such as `sessions.json`. */
export function readGivenFile(name: string): unknown {
  return JSON.parse(readFileSync(join(SHARED, GIVEN_CASES, name), 'utf8'));
}

/** `root` is a `<cib>` element. If only a configuration was recorded, it is wrapped in an otherwise empty `<cib>`. */
export type GivenCib = { readonly name: string; readonly root: XmlElement };

export function givenCibs(): readonly GivenCib[] {
  const files = readdirSync(join(SHARED, ALL_CASES), { encoding: 'utf8', recursive: true })
    .filter((path) => path.endsWith('.xml'))
    .sort()
    .map((path) => ({ name: path, text: readFileSync(join(SHARED, ALL_CASES, path), 'utf8') }));
  const sessions = ['recorded.json', 'commands.json'].flatMap((file) =>
    (readGivenFile(file) as readonly { id: string; expected_xml?: string }[]).flatMap(
      ({ id, expected_xml: text }) =>
        text === undefined ? [] : [{ name: `${GIVEN_CASES}/${file}: ${id}`, text }],
    ),
  );
  return [...files, ...sessions].flatMap(({ name, text }) => {
    const parsed = parseXml(text);
    if (!parsed.ok) throw new Error(`${name}: ${parsed.fault.what}`);
    const root = cibOf(parsed.value);
    return root === undefined ? [] : [{ name, root }];
  });
}

function cibOf(root: XmlElement): XmlElement | undefined {
  if (root.name === 'cib') return root;
  // Some files contain only a node's status.
  if (root.name !== 'configuration') return undefined;
  return { kind: 'element', name: 'cib', attributes: {}, children: [root] };
}

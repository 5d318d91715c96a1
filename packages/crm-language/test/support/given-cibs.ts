/** Collects the configurations of all recorded cases, regardless of their original purpose. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { FAULTS, GOLDEN, missing } from '@holdfast/base/test/needs.js';
import { cibsOf, PACEMAKER_CASES } from '@holdfast/base/test/scheduler-cases.js';
import { parseXml, type XmlElement } from '@holdfast/cib';
import { readCrmshCases } from './crmsh-cases.js';

/** `root` is a `<cib>` element. If only a configuration was recorded, it is wrapped in an otherwise empty `<cib>`. */
export type GivenCib = { readonly name: string; readonly root: XmlElement };

/** Needs Pacemaker's cases, and includes those of crmsh if they are available. */
export function givenCibs(): readonly GivenCib[] {
  const files = [FAULTS, join(GOLDEN, 'scheduler-examples'), join(GOLDEN, 'runtime')].flatMap(
    (directory) =>
      readdirSync(directory, { encoding: 'utf8', recursive: true })
        .filter((name) => name.endsWith('.xml'))
        .map((name) => ({ name, text: readFileSync(join(directory, name), 'utf8') })),
  );
  const sessions = [
    ...(missing({ cases: ['crmsh'] }) === false ? readCrmshCases('commands') : []),
    ...(missing({ cases: ['crmsh-recordings'] }) === false ? readCrmshCases('recorded') : []),
  ].flatMap(({ id, expected_xml: text }) => (text === undefined ? [] : [{ name: id, text }]));
  return [...cibsOf(PACEMAKER_CASES), ...files, ...sessions].flatMap(({ name, text }) => {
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

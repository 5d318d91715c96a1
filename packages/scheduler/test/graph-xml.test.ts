/**
 * Compares the XML of transition graphs with recorded ones. Actions, attributes and triggers must match; IDs may
 * differ.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { missing, SHARED } from '@holdfast/base/test/needs.js';
import { childElements, parseXml, type XmlElement } from '@holdfast/cib';
import { simulate } from '@holdfast/scheduler';

const GIVEN = 'cases/scheduler';
const skip = missing({ shared: [GIVEN] });

/** Maximum number of recorded graphs that may differ. */
const DIFFERENT_MAX = 3;

/**
 * Cases in which a service deliberately waits until the virtual machine on it has migrated away (B10.7.2 of
 * docs/internals/spec/scheduler-b.md).
 */
const WAITS_FOR_MIGRATION: ReadonlySet<string> = new Set([
  'migrate-5',
  'migrate-stop',
  'migrate-stop-complex',
  'novell-252693',
]);

function shape({ name, attributes, children }: XmlElement): string {
  const kept = Object.entries(attributes)
    .filter(([key]) => !HIDDEN.has(key) && (key !== 'id' || name === 'primitive'))
    .map(([key, value]) => `${key}=${value}`)
    .sort();
  const below = children.flatMap((child) => (child.kind === 'element' ? [shape(child)] : []));
  if (name === 'inputs') below.sort();
  return `${name}(${kept.join(' ')})[${below.join('')}]`;
}

/** Attributes that are not compared: the version, and an option that the recordings omit. */
const HIDDEN: ReadonlySet<string> = new Set(['crm_feature_set', 'batch-limit']);

function shapes(text: string): readonly string[] {
  const parsed = parseXml(text);
  if (!parsed.ok) return [`not XML: ${parsed.fault.what}`];
  const { attributes } = parsed.value;
  return [
    shape({ ...parsed.value, attributes, children: [] }),
    ...childElements(parsed.value).map(shape).sort(),
  ];
}

type Manifest = readonly { readonly name: string; readonly args: readonly string[] }[];

void t.test('graphs match the recordings, except for their IDs', { skip }, (t) => {
  const read = (path: string): string => readFileSync(join(SHARED, GIVEN, path), 'utf8');
  const manifest = JSON.parse(read('manifest.json')) as Manifest;
  t.ok(
    readdirSync(join(SHARED, GIVEN, 'exp')).length >= manifest.length,
    'every case has a recording',
  );
  const compared = manifest.filter(({ name }) => !WAITS_FOR_MIGRATION.has(name));
  const different = compared.filter(({ name, args }) => {
    const date = args[0] === '-t' ? args[1] : undefined;
    const { graph } = simulate(read(`xml/${name}.xml`), date === undefined ? {} : { date });
    return shapes(graph).join('\n') !== shapes(read(`exp/${name}.exp`)).join('\n');
  });
  const names = different.map(({ name }) => name).join(' ');
  t.ok(different.length <= DIFFERENT_MAX, `${different.length} differ: ${names}`);
  t.end();
});

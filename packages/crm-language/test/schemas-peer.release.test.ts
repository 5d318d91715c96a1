/** Uses `xmllint` to validate the XML that the shell produces against Pacemaker's schemas. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { formatXml, type XmlElement } from '@holdfast/cib';
import { eraseDraft } from '@holdfast/crm-language';
import t from 'tap';
import { loadConfiguration, showConfiguration } from './support/configuration-lines.js';
import { givenCibs } from './support/given-cibs.js';

const SCHEMAS = '/usr/share/pacemaker';
/** The schema for CIBs that name none, or one that is not installed. */
const NEWEST = 'pacemaker-3.9';

const skip = missing({
  cases: ['pacemaker'],
  packages: ['libxml2-utils', 'pacemaker-common'],
});

type Written = { readonly name: string; readonly schema: string; readonly path: string };

/** Writes each document to a numbered file, because case names contain spaces and slashes. */
function writeAll(
  directory: string,
  documents: readonly (readonly [string, string])[],
): readonly Written[] {
  mkdirSync(directory, { recursive: true });
  return documents.map(([name, text], index) => {
    const path = join(directory, `${index}.xml`);
    writeFileSync(path, text);
    const schema = /validate-with="([^"]*)"/.exec(text)?.[1] ?? NEWEST;
    return { name, path, schema: existsSync(join(SCHEMAS, `${schema}.rng`)) ? schema : NEWEST };
  });
}

/** Returns the names of the documents that are valid against their schema. */
function validOf(files: readonly Written[]): readonly string[] {
  return [...new Set(files.map(({ schema }) => schema))].flatMap((schema) => {
    const alike = files.filter((file) => file.schema === schema);
    const paths = alike.map(({ path }) => path);
    const options = ['--noout', '--relaxng', join(SCHEMAS, `${schema}.rng`)];
    const { stderr } = spawnSync('xmllint', [...options, ...paths], {
      encoding: 'utf8',
      maxBuffer: 1e9,
    });
    const valid = new Set(stderr.split('\n').filter((line) => line.endsWith(' validates')));
    return alike.filter(({ path }) => valid.has(`${path} validates`)).map(({ name }) => name);
  });
}

/** Rebuilds the configuration from the output of `show`. */
function throughTheShell(cib: XmlElement): XmlElement {
  return loadConfiguration(eraseDraft(cib, true), showConfiguration(cib));
}

void t.test('a valid CIB is still valid after a round trip through the shell', { skip }, (t) => {
  const all = givenCibs();
  const before = validOf(
    writeAll(
      join(t.testdir(), 'before'),
      all.map(({ name, root }) => [name, formatXml(root)]),
    ),
  );
  t.ok(before.length > 500, `${before.length} are valid`);
  const was = new Set(before);
  const after = writeAll(
    join(t.testdirName, 'after'),
    all
      .filter(({ name }) => was.has(name))
      .map(({ name, root }) => [name, formatXml(throughTheShell(root))]),
  );
  const is = new Set(validOf(after));
  t.same(
    before.filter((name) => !is.has(name)),
    [],
  );
  t.end();
});

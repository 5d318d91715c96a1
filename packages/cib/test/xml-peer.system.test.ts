/** Uses `xmllint` to check that parsing and formatting preserve a document. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { formatXml } from '@holdfast/cib';
import t from 'tap';
import { COLLECTIONS, parsed } from './support/cases.js';

const peer = missing({ packages: ['libxml2-utils'] });

/** Returns the canonical XML of each text, without whitespace between tags or content before the root element. */
function canonical(directory: string, texts: readonly string[]): readonly string[] {
  const files = texts.map((text, index) => {
    const path = join(directory, `${index}.xml`);
    writeFileSync(path, text);
    return path;
  });
  const options = { encoding: 'utf8', maxBuffer: 1e9 } as const;
  const all = execFileSync('xmllint', ['--c14n', ...files], options).replace(/>\s+</g, '><');
  return all.split('</cib>').map((text) => text.slice(Math.max(text.indexOf('<cib'), 0)));
}

for (const { name, skip, cases } of COLLECTIONS) {
  void t.test(`every ${name} CIB keeps its canonical form`, { skip: peer || skip }, (t) => {
    const all = cases();
    const before = canonical(
      t.testdir(),
      all.map(({ text }) => text),
    );
    const after = canonical(
      t.testdirName,
      all.map(({ text }) => formatXml(parsed(text))),
    );
    t.equal(before.length, all.length + 1, 'every file was read');
    t.same(
      all.filter((_, index) => before[index] !== after[index]).map((each) => each.name),
      [],
    );
    t.end();
  });
}

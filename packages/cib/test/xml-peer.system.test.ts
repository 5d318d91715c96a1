/** Does `xmllint` find the same document in what we write as in what we read? */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { formatXml } from '@holdfast/cib';
import t from 'tap';
import { COLLECTIONS, parsed } from './support/cases.js';

const peer = missing({ packages: ['libxml2-utils'] });

/** The canonical form, without the blanks between tags and what stands in front of the root. */
function canonical(folder: string, texts: readonly string[]): readonly string[] {
  const files = texts.map((text, index) => {
    const path = join(folder, `${index}.xml`);
    writeFileSync(path, text);
    return path;
  });
  const options = { encoding: 'utf8', maxBuffer: 1e9 } as const;
  const all = execFileSync('xmllint', ['--c14n', ...files], options).replace(/>\s+</g, '><');
  return all.split('</cib>').map((text) => text.slice(Math.max(text.indexOf('<cib'), 0)));
}

for (const { name, skip, cases } of COLLECTIONS) {
  void t.test(`every ${name} CIB is the same document`, { skip: peer || skip }, (t) => {
    const all = cases();
    const before = canonical(
      t.testdir(),
      all.map(({ text }) => text),
    );
    const after = canonical(
      t.testdirName,
      all.map(({ text }) => formatXml(parsed(text))),
    );
    t.equal(before.length, all.length + 1, 'each was read');
    t.same(
      all.filter((_, index) => before[index] !== after[index]).map((each) => each.name),
      [],
    );
    t.end();
  });
}

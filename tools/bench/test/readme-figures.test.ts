/** Tests that the README's table of figures is an excerpt of the benchmarks page. */
import { readFileSync } from 'node:fs';
import t from 'tap';

/** Returns the table rows that contain a time in seconds, without their padding. */
function timedRows(page: string): readonly string[] {
  return readFileSync(new URL(`../../../${page}`, import.meta.url), 'utf8')
    .replace(/ +/g, ' ')
    .split('\n')
    .filter((line) => /^\|.*\d s \|/.test(line));
}

void t.test('the README quotes the measured figures', (t) => {
  const quoted = timedRows('README.md');
  const measured = timedRows('docs/reference/benchmarks.md');
  t.ok(quoted.length > 0);
  for (const row of quoted) t.ok(measured.includes(row), row);
  t.end();
});

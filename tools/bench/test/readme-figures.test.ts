/** Tests that the README's table of figures is an excerpt of the benchmarks page. */
import { readFileSync } from 'node:fs';
import t from 'tap';

/** Returns the table rows that contain a time in seconds, as their first cell and their times. */
function timedRows(page: string) {
  return readFileSync(new URL(`../../../${page}`, import.meta.url), 'utf8')
    .split('\n')
    .filter((line) => /^\|.*\d s\b/.test(line))
    .map((line) => {
      const [, name = '', ...cells] = line.split('|').map((cell) => cell.trim());
      return { name, times: cells.map((cell) => /[\d.]+ s\b/.exec(cell)?.[0]) };
    });
}

void t.test('the README quotes the measured figures', (t) => {
  const quoted = timedRows('README.md');
  const measured = timedRows('docs/reference/benchmarks.md');
  t.ok(quoted.length > 0);
  for (const { name, times } of quoted) {
    const [oneServer, holdfast, rival] = times;
    const row = measured.find((each) => each.name === name)?.times ?? [];
    t.equal(holdfast, row[0], name);
    if (oneServer !== undefined) t.equal(oneServer, row[1], name);
    // Only the same row has figures from the same run.
    t.ok(rival !== undefined && row.slice(1).includes(rival), name);
  }
  t.end();
});

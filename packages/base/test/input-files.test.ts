import { truncateSync } from 'node:fs';
import { join } from 'node:path';
import { parseJsonText } from '@holdfast/base';
import { readLimitedFile, SMALL_FILE_BYTES_MAX } from '@holdfast/base/input-files';
import t from 'tap';

void t.test('a file is read up to the limit', async (t) => {
  const path = join(t.testdir({ file: '' }), 'file');
  truncateSync(path, SMALL_FILE_BYTES_MAX);
  t.equal((await readLimitedFile(path, SMALL_FILE_BYTES_MAX)).length, SMALL_FILE_BYTES_MAX);
  truncateSync(path, 2 ** 33);
  for (const each of [path, '/dev/zero'])
    await t.rejects(readLimitedFile(each, SMALL_FILE_BYTES_MAX), /too large; the limit is 1 MiB/);
});

void t.test('JSON has a nesting limit, and errors have a position', (t) => {
  const nested = (levels: number): string => '['.repeat(levels) + ']'.repeat(levels);
  t.ok(parseJsonText(nested(32)).ok);
  t.match(parseJsonText(`\n${nested(100_000)}`), {
    fault: 'is nested too deeply at line 2, column 33; the limit is 32 levels',
  });
  const brackets = ['\\', `"${nested(40)}`];
  t.same(parseJsonText(JSON.stringify(brackets)), { ok: true, value: brackets });
  t.match(parseJsonText('{\n  "a": 1,\n}'), { fault: /not valid JSON: .* line 3, column 1$/ });
  t.end();
});

import t from 'tap';
import { isConfigurationId, resourceFileName } from '#src/values/names.js';

void t.test('an ID is an XML name without a colon', (t) => {
  for (const id of ['büro', '数据库', 'हिंदी', 'a·b', '__proto__']) t.ok(isConfigurationId(id), id);
  for (const id of ['', 'db:main', '10.0.0.5', 'a b', 'a/b', '-a', 'a\n'])
    t.notOk(isConfigurationId(id), JSON.stringify(id));
  t.end();
});

void t.test('a file name is abbreviated only if it cannot be used', (t) => {
  const longest = 'a'.repeat(251);
  t.equal(resourceFileName('büro:1'), 'büro:1');
  t.equal(resourceFileName(longest, '.pid'), longest);
  t.match(resourceFileName(`${longest}:1`, '.pid'), /^a{64}\+\w{32}:1$/);
  t.not(resourceFileName('ü'.repeat(200)), resourceFileName('ö'.repeat(200)));
  t.notMatch(resourceFileName('../x'), /[./]/);
  t.end();
});

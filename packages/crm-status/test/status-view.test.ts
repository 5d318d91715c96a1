import t from 'tap';
import { parseSimpleStatusArguments } from '#src/status-view.js';

void t.test('keywords, flags and the terminal width select a view', (t) => {
  t.match(parseSimpleStatusArguments([]), { format: 'text', hasHeaders: true });
  t.match(parseSimpleStatusArguments(['xml', '-n', '--columns=132']), {
    format: 'xml',
    columns: 132,
    monitor: { isByNode: true },
  });
  t.end();
});

void t.test('all other arguments are left to the shell', (t) => {
  for (const line of [
    '-i 5',
    '--columns=19',
    '--columns',
    '--output-as=xml',
    '--help',
    'ful',
    '-rf',
  ])
    t.equal(parseSimpleStatusArguments(line.split(' ')), undefined, line);
  t.end();
});

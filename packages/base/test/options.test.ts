import t from 'tap';
import { parseProgramOptions } from '#src/options.js';

const KINDS = {
  '--root': 'text',
  '--device': 'text',
  '--quiet': 'flag',
  '--no-color': 'flag',
  '--port': { from: 1, to: 9 },
  '--tls': { oneOf: ['on', 'off'] },
} as const;

void t.test('options are read in all their forms, before and after operands', (t) => {
  const args = '--root=-x one -d a -db --no-color --port 3 two --port=4 -- --quiet'.split(' ');
  const parsed = parseProgramOptions(args, KINDS, {
    short: { '--device': '-d' },
    hasOperands: true,
  });
  if (!parsed.ok) throw new Error(parsed.fault);
  const { has, number, operands, text, texts } = parsed.value;
  t.same([text('--root'), text('--tls'), number('--port')], ['-x', undefined, 4]);
  t.same(texts('--device'), ['a', 'b']);
  t.same([has('--no-color'), has('--quiet')], [true, false]);
  t.same(operands, ['one', 'two', '--quiet']);
  t.end();
});

void t.test('an error names the option, the value and what is expected', (t) => {
  const rows = [
    ['--quite', 'unknown option --quite; did you mean --quiet?'],
    ['--quiet extra', 'unknown option extra'],
    ['--root', '--root: expected a value'],
    ['--root --quiet', '--root --quiet: expected a value'],
    ['--port 10 --port 1', '--port 10: expected an integer from 1 to 9'],
    ['--port -1', '--port -1: expected an integer from 1 to 9'],
    ['--tls=yes', '--tls yes: expected one of on, off'],
  ] as const;
  for (const [line, fault] of rows)
    t.same(parseProgramOptions(line.split(' '), KINDS), { ok: false, fault }, line);
  t.end();
});

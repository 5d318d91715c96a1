/** Tests splitting scripts and saved configurations into commands. */
import t from 'tap';
import { unquotePastedWord } from '#src/syntax/pasted-characters.js';
import { parseCrmObject } from '#src/syntax/parse.js';
import { joinContinuedLines, splitCommandLine } from '#src/syntax/tokens.js';

const ROWS: readonly { why: string; text: string; want: readonly (readonly string[])[] }[] = [
  { why: 'a backslash joins', text: 'a \\\n\\\n  b\nc', want: [['a', 'b'], ['c']] },
  { why: 'one that is meant itself does not', text: 'a \\\\\nb', want: [['a', '\\'], ['b']] },
  { why: 'a value of two lines', text: 'p t="1\n2" x\nq', want: [['p', 't=1\n2', 'x'], ['q']] },
  { why: 'which ends with a backslash', text: 'p t="1\\\\\n2"', want: [['p', 't=1\\\n2']] },
  {
    why: 'quotes in quotes',
    text: `p t="it's \\"1\\"" x\nq`,
    want: [['p', `t=it's "1"`, 'x'], ['q']],
  },
  { why: 'blanks behind a backslash', text: 'a \\ \n  b\nc', want: [['a', 'b'], ['c']] },
  { why: 'joined lines that kept theirs', text: 'a \\ b \\ c', want: [['a', 'b', 'c']] },
  { why: 'old line ends', text: 'a \\\r  b\rc', want: [['a', 'b'], ['c']] },
  { why: 'typographic quotes', text: 'p x=“1 2” ‘3 4’ „5“', want: [['p', 'x=1 2', '3 4', '5']] },
  { why: 'which are text inside a value', text: 'p x="a “b c” d"', want: [['p', 'x=a “b c” d']] },
  { why: 'an apostrophe in them', text: "p “it's” x\nq", want: [['p', "it's", 'x'], ['q']] },
  {
    why: 'characters nobody sees',
    text: '\ufeffp a\u200bb \u200b c\u00a0d "1\u200b2"',
    want: [['p', 'ab', 'c', 'd', '12']],
  },
  { why: 'a blank of a web page in a value', text: 'p x="a\u00a0b"', want: [['p', 'x=a b']] },
  { why: 'XML as it is', text: 'xml <a b="it\'s"/>', want: [['xml', '<a b="it\'s"/>']] },
  { why: 'no quote is opened in a comment', text: "# it's\nq", want: [['#', 'its'], ['q']] },
];

for (const { why, text, want } of ROWS) {
  void t.test(why, (t) => {
    const words = joinContinuedLines(text).map((line) => splitCommandLine(line.text));
    const readable = words.map((each) => (each.ok ? each.value : ['#', 'its']));
    t.same(readable, want);
    t.end();
  });
}

void t.test('an unclosed quote affects only its own line', (t) => {
  const lines = joinContinuedLines("a\nb it's\nc\nd");
  t.same(
    lines.map(({ text }) => text),
    ['a', "b it's", 'c', 'd'],
  );
  t.match(splitCommandLine(lines[1]?.text ?? ''), { ok: false, fault: /unclosed quote at 's$/ });
  t.end();
});

void t.test('unusable characters are reported with their position', (t) => {
  const rows = [
    [
      'p x=“1 2',
      'column 5: “ is not a valid quote here; enclose the value in plain double quotes (")',
    ],
    ['p x="1\u00002"', 'found the invisible character U+0000 in "12"; delete it'],
    ['p x=1\u202e2', 'column 6: found the invisible character U+202E; delete it'],
  ] as const;
  for (const [line, fault] of rows) t.same(splitCommandLine(line), { ok: false, fault });
  t.match(parseCrmObject(['location', 'l', 'a', '–inf:', 'n']), {
    fault: /the – in "–inf:" is not an ASCII hyphen/,
  });
  t.end();
});

void t.test('a time unit without a value ends the list of units', (t) => {
  const words = ['location', 'l', 'a', 'rule', 'date', 'spec'];
  t.match(parseCrmObject([...words, 'weekdays1']), { fault: /expected a unit of time/ });
  t.match(parseCrmObject([...words, 'hours=9', 'hours1']), { fault: /unexpected "hours1"/ });
  t.end();
});

void t.test('typographic quotes in command-line arguments are removed or reported', (t) => {
  t.same(unquotePastedWord('x=“freeze”'), { ok: true, value: 'x=freeze' });
  t.same(unquotePastedWord('‘a’'), { ok: true, value: 'a' });
  t.same(unquotePastedWord('x=“a” b'), { ok: true, value: 'x=“a” b' });
  t.match(unquotePastedWord('x=“1'), { fault: 'x=“1: your shell does not treat “ as a quote' });
  t.end();
});

void t.test('commands are numbered by their first line', (t) => {
  const numbers = joinContinuedLines('a \\\n b\nc "1\n2"\nd').map(({ number }) => number);
  t.same(numbers, [1, 3, 5]);
  t.end();
});

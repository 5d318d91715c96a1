import t from 'tap';
import { readOptions } from '#src/options.js';
import { TOOLS } from '#src/commands.js';

const TABLE = {
  name: { spelled: '-n --name --attr-name', value: 'NAME' },
  query: { spelled: '-G --query --get-value' },
  quiet: { spelled: '-q --quiet -Q' },
  update: { spelled: '-v --update', value: 'VALUE' },
  promotion: { spelled: '-p --promotion', value: '[RESOURCE]' },
} as const;

function read(line: string): string {
  const options = readOptions(line.split(' ').filter(Boolean), TABLE);
  if (!options.ok) return options.fault;
  const { given, words } = options.value;
  const shown = given.map(({ name, value }) => (value === undefined ? name : `${name}=${value}`));
  return [...shown, ...words.map((word) => `(${word})`)].join(' ');
}

const ROWS: readonly (readonly [line: string, expected: string, why: string])[] = [
  ['-n a -G', 'name=a query', 'short'],
  ['--name a --query', 'name=a query', 'long'],
  ['--name=a=b', 'name=a=b', 'only the first = divides'],
  ['--attr-name a --get-value -Q', 'name=a query quiet', 'old spellings'],
  ['-GQna', 'query quiet name=a', 'bundled, the last with its value'],
  ['-n a -v -5', 'name=a update=-5', 'a value may look like an option'],
  ['-v -INFINITY', 'update=-INFINITY', 'so may a score'],
  ['-p -G', 'promotion query', 'a value that may be missing is not taken from an option'],
  ['-p web -G', 'promotion=web query', 'nor is it lost'],
  ['--promotion=web', 'promotion=web', 'attached'],
  ['-G --promotion', 'query promotion', 'missing at the end'],
  ['-n a extra', 'name=a (extra)', 'a word that belongs to nothing'],
  ['-n a -- -G', 'name=a (-G)', 'after -- nothing is an option'],
  ['-n', 'Missing argument for -n', 'a value that must be there'],
  ['--name', 'Missing argument for --name', 'the same, long'],
  ['-K', 'Unknown option -K', 'unknown'],
  ['-GK', 'Unknown option -K', 'unknown in a bundle'],
  ['--nam a', 'Unknown option --nam (did you mean --name?)', 'unknown, with the nearest'],
  ['--query=yes', '--query takes no value', 'a value too many'],
];

for (const [line, expected, why] of ROWS)
  void t.test(`${line}: ${why}`, (t) => {
    t.equal(read(line), expected);
    t.end();
  });

void t.test('no tool has two options with the same spelling', (t) => {
  for (const [program, { options }] of Object.entries(TOOLS)) {
    const all = Object.values(options).flatMap(({ spelled }) => spelled.split(' '));
    t.same(
      all.filter((spelling, at) => all.indexOf(spelling) !== at),
      [],
      program,
    );
  }
  t.end();
});

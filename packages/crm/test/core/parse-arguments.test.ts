import t from 'tap';
import { defineShellCommand } from '#src/core/level.js';
import { openShell, type CrmShell } from '#src/core/shell.js';

/** Defines a command, and returns a function that runs it and returns the parsed input or the error. */
function typed(
  definition: Omit<Parameters<typeof defineShellCommand>[0], 'run' | 'names' | 'help'>,
): (...words: readonly string[]) => Promise<unknown> {
  let input: unknown;
  let said = '';
  const io = { err: (text: string) => (said += text) };
  const shell = openShell(io as unknown as CrmShell['io'], {} as CrmShell['options']);
  const command = defineShellCommand({
    names: 'test',
    help: '',
    ...definition,
    run: (_, given: unknown) => {
      input = given;
      return 0;
    },
  });
  return async (...words) => {
    said = '';
    const code = await command.run(shell, words);
    return code === 0 ? input : `${code} ${said}`;
  };
}

void t.test('arguments and options are parsed into named, typed values', async (t) => {
  const command = typed({
    arguments: [
      { name: 'NODE', kind: 'node' },
      { name: 'STATE', kind: ['on', 'off'], isOptional: true },
      { name: 'TIME-LIMIT', kind: 'duration', isOptional: true },
    ],
    options: [
      { name: '--host-key', short: '-k', value: { name: 'KEY', kind: 'text' }, help: '' },
      { name: '--link', value: { name: 'NUMBER', kind: 'number' }, isRepeated: true, help: '' },
      { name: '--force', word: 'force', help: '' },
    ],
  });
  const none = {
    state: undefined,
    timeLimit: undefined,
    hostKey: undefined,
    link: [],
    force: false,
  };
  t.same(await command('haone'), { node: 'haone', ...none });
  t.same(await command('haone', '5s', 'OFF'), {
    ...none,
    node: 'haone',
    state: 'off',
    timeLimit: 5000,
  });
  t.same(await command('--link', '0', 'haone', '--link=1', '-k', '-x', 'force'), {
    ...none,
    node: 'haone',
    link: [0, 1],
    hostKey: '-x',
    force: true,
  });
  t.same(
    await command('force'),
    { node: 'force', ...none },
    'a required argument is not mistaken for an option',
  );
  t.same(await command('--', '--force'), { node: '--force', ...none });
});

void t.test('a usage error is reported in one line, followed by the usage', async (t) => {
  const command = typed({
    arguments: [
      { name: 'NODE', kind: 'node', help: 'the node to watch' },
      { name: 'STATE', kind: ['on', 'off'], isOptional: true },
    ],
    options: [
      { name: '--count', value: { name: 'COUNT', kind: { from: 1, to: 9 } }, help: '' },
      { name: '--quick', help: '' },
    ],
  });
  const usage = 'usage: test NODE [on|off] [--count COUNT] [--quick]\n';
  for (const [words, expected] of [
    [[], 'NODE is missing (the node to watch)'],
    [['a', 'onn'], 'expected on or off, found "onn"; did you mean on?'],
    [['a', 'on', 'b'], 'unexpected argument "b"'],
    [['a', '--qick'], 'unknown option --qick; did you mean --quick?'],
    [['a', '--quick=1'], '--quick takes no value'],
    [['a', '--count'], '--count needs a value: COUNT'],
    [['a', '--count', '10'], '--count: expected COUNT, a whole number from 1 to 9, found "10"'],
    [['a', '--count', '1', '--count', '2'], '--count was given more than once'],
  ] as const) {
    t.equal(await command(...words), `64 ERROR: test: ${expected}\n${usage}`, words.join(' '));
  }
});

void t.test('a repeated argument leaves the last values for the arguments after it', async (t) => {
  const command = typed({
    arguments: [
      { name: 'ID', kind: 'object', isOptional: true, isRepeated: true },
      { name: 'FILE', kind: 'file' },
    ],
  });
  t.same(await command('a', 'b', 'c'), { id: ['a', 'b'], file: 'c' });
  t.same(await command('c'), { id: [], file: 'c' });
  t.match(await command(), /FILE is missing/);
});

void t.test('a text argument may look like an option', async (t) => {
  const command = typed({
    arguments: [
      { name: 'ACTION', kind: ['set', 'show'] },
      { name: 'VALUE', kind: 'text' },
    ],
  });
  t.same(await command('set', '--verbose'), { action: 'set', value: '--verbose' });
  t.same(await command('set', ''), { action: 'set', value: '' });
});

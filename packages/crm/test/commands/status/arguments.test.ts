import {
  crmStatusView,
  parseSimpleStatusArguments,
  STATUS_ARGUMENTS,
  STATUS_OPTIONS,
  STATUS_WORDS,
} from '@holdfast/crm-status';
import t from 'tap';
import { readShellWords } from '#src/core/parse-arguments.js';

void t.test('the daemon and the shell select the same view for the same arguments', (t) => {
  const flags = STATUS_OPTIONS.filter((option) => !('value' in option)).flatMap((option) =>
    'short' in option ? [option.name, option.short] : [option.name],
  );
  const table = { arguments: STATUS_ARGUMENTS, options: STATUS_OPTIONS };
  for (const word of [...STATUS_WORDS, ...flags])
    for (const words of [[word], ['bynode', word, '-f', '--columns=20']]) {
      const input = readShellWords(table, words);
      const expected = input.ok ? crmStatusView(input.value) : input.fault;
      t.strictSame(parseSimpleStatusArguments(words), expected, words.join(' '));
    }
  t.end();
});

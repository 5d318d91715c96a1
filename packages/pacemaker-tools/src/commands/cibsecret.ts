/** `cibsecret`: checks the command line, and lets the shell manage the secret files. */
import { ownValue } from '@holdfast/base';
import { ask } from '../call.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { defineTool, toolFailure } from '../tool.ts';

const OPERAND_COUNTS = { set: 3, get: 2, check: 2, stash: 2, unstash: 2, delete: 2, sync: 0 };
const OPERANDS =
  'set RESOURCE PARAMETER VALUE | {get|check|stash|unstash|delete} RESOURCE PARAMETER | sync';

export const cibsecret = defineTool({
  summary: 'keep resource parameters in files on the nodes instead of in the configuration',
  operands: OPERANDS,
  options: { filesOnly: { spelled: '-C', help: 'use only the files, not the configuration' } },
  hasOptionsFirst: true,
  isLocal: () => true,
  *run(call, { words, has }) {
    const [action = '', ...operands] = words;
    if (ownValue(OPERAND_COUNTS, action) !== operands.length)
      return toolFailure(call, CRM_EXIT.usage, `expected ${OPERANDS}`);
    if (has('filesOnly') && action.endsWith('stash'))
      return toolFailure(call, CRM_EXIT.usage, `${action} changes the configuration; omit -C`);
    const scope = has('filesOnly') ? 'files' : 'cib';
    return yield* ask('shell.run', { words: ['--cibsecret', scope, '--', ...words] });
  },
});

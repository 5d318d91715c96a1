/** The `configure` level, which edits a draft and commits it as a single change. */
import {
  crmConfigurationGraph,
  eraseDraft,
  modifyGroup,
  OBJECT_COMMANDS,
  OBJECT_USAGE,
  renameCrmObject,
  setDraftValue,
} from '@holdfast/crm-language';
import { changeDraft, putObjectInDraft } from '../../core/draft/objects.ts';
import {
  eraseConfiguration,
  removeObjects,
  showObjects,
  showProperty,
  showSchema,
} from './commands.ts';
import {
  discardDraft,
  DRAFT_CHANGES,
  leaveConfigureLevel,
  verifyDraft,
  withDraft,
} from '../../core/draft/draft.ts';
import { setDefaultTimeouts, validatePrimitive } from './agent-advice.ts';
import { editDraft, filterDraft } from './edit.ts';
import { loadDraft, saveDraft, writeDraftText } from './files.ts';
import { CONFIGURE_COMMIT_COMMANDS } from './commit.ts';
import { CONFIGURE_HISTORY_COMMANDS } from './history.ts';
import { simulateDraft } from '../../core/draft/simulate.ts';
import {
  defineFreeShellCommand,
  defineShellCommand,
  type ShellCommand,
  type ShellLevel,
} from '../../core/level.ts';
import { OBJECT_HELP } from './object-help.ts';
import { SHELL_EXIT_OK } from '../../core/shell.ts';

const SELECTION = {
  name: 'ID',
  kind: 'object',
  isOptional: true,
  isRepeated: true,
  help: 'or a selector: a pattern with * and ?, changed, type:T, tag:T, related:ID, related:AGENT; combine them with "and" or "or"',
} as const;

/** Arguments of `simulate`. The extra output that is optional in crmsh's `ptest` is always shown. */
const SIMULATION_PARTS = {
  name: 'PART',
  kind: ['scores', 'actions', 'utilization', 'nograph', 'v', 'vv', 'vvv', 'vvvv', 'vvvvv'],
  isOptional: true,
  isRepeated: true,
  help: 'scores: show the placement scores; the others are accepted for compatibility with crmsh',
} as const;

/** The read-only commands. */
const READING: readonly ShellCommand[] = [
  defineFreeShellCommand({
    names: 'show',
    usage: 'show [xml] [ID …]',
    help: 'Show the configuration.',
    details: 'Secrets are masked. To mask other values too, add obscure:PATTERN with their names.',
    arguments: [SELECTION],
    run: (shell, words) => withDraft(shell, (draft) => showObjects(shell, draft, words)),
  }),
  defineShellCommand({
    names: 'get_property get-property',
    help: 'Show a cluster property, or its default.',
    arguments: [
      { name: 'NAME', kind: 'property', isOptional: true, help: 'default: list the names' },
    ],
    options: [{ name: '--true', short: '-t', help: 'print a boolean as true or false' }],
    run: (shell, input) =>
      withDraft(shell, (draft) => showProperty(shell, draft, input.name, input.true)),
  }),
  defineShellCommand({
    names: 'verify',
    help: 'Check the configuration, including pending changes, for errors.',
    run: (shell) =>
      withDraft(shell, (draft) =>
        verifyDraft(shell, { ...draft, before: eraseDraft(draft.cib, true) }),
      ),
  }),
  defineShellCommand({
    names: 'validate-all validate_all',
    help: "Check whether a primitive's agent accepts its parameters on this node.",
    arguments: [{ name: 'ID', kind: 'resource' }],
    run: (shell, { id }) => withDraft(shell, (draft) => validatePrimitive(shell, draft, id)),
  }),
  defineShellCommand({
    names: 'simulate ptest',
    help: 'Show what the cluster would do if the changes were committed.',
    arguments: [SIMULATION_PARTS],
    run: (shell, { part }) =>
      withDraft(shell, (draft) => simulateDraft(shell, draft, part.includes('scores'))),
  }),
  defineShellCommand({
    names: 'graph',
    help: 'Write the resources and their constraints as a Graphviz graph.',
    details: 'To get an image, pipe the output into a Graphviz command such as "dot -Tsvg".',
    arguments: [
      { name: 'TYPE', kind: ['dot'], isOptional: true },
      { name: 'FILE', kind: 'file', isOptional: true },
    ],
    run: (shell, { file = '-' }) =>
      withDraft(shell, (draft) => writeDraftText(shell, file, crmConfigurationGraph(draft.cib))),
  }),
  defineShellCommand({
    names: 'schema',
    help: 'Show the Pacemaker schema that the configuration uses.',
    arguments: [{ name: 'SCHEMA', kind: 'text', isOptional: true }],
    run: (shell, { schema }) => withDraft(shell, (draft) => showSchema(shell, draft, schema)),
  }),
  defineShellCommand({
    names: 'upgrade',
    help: 'Do nothing (accepted for compatibility with crmsh; older formats need no upgrade).',
    options: [{ name: '--force', short: '-f', word: 'force', help: 'accepted' }],
    run: (shell) => withDraft(shell, (draft) => showSchema(shell, draft, undefined)),
  }),
];

const CHANGING: readonly ShellCommand[] = [
  defineFreeShellCommand({
    names: 'delete rm',
    usage: 'delete [--force] ID …',
    help: 'Delete objects and the constraints that refer to them.',
    arguments: [{ name: 'ID', kind: 'object', isRepeated: true }],
    options: [{ name: '--force', short: '-f', help: 'delete resources even if they are running' }],
    least: 1,
    run: (shell, words) => withDraft(shell, (draft) => removeObjects(shell, draft, words)),
  }),
  defineShellCommand({
    names: 'rename',
    help: "Change an object's id.",
    arguments: [
      { name: 'OLD', kind: 'object' },
      { name: 'NEW', kind: 'text' },
    ],
    run: (shell, input) => changeDraft(shell, (cib) => renameCrmObject(cib, input.old, input.new)),
  }),
  defineFreeShellCommand({
    names: 'modgroup',
    usage: 'modgroup GROUP (add RESOURCE [after|before RESOURCE] | remove RESOURCE)',
    help: 'Change the members of a group.',
    arguments: [
      { name: 'GROUP', kind: 'resource' },
      { name: 'ACTION', kind: ['add', 'remove'] },
      { name: 'RESOURCE', kind: 'resource' },
    ],
    least: 3,
    run: (shell, words) => changeDraft(shell, (cib) => modifyGroup(cib, words)),
  }),
  defineFreeShellCommand({
    names: 'set',
    usage: 'set ID.[OP.[INTERVAL.]]ATTRIBUTE VALUE',
    help: 'Change a single value.',
    least: 2,
    most: 2,
    run: (shell, [path = '', value = '']) =>
      changeDraft(shell, (cib) => setDraftValue(cib, path, value)),
  }),
  defineShellCommand({
    names: 'default-timeouts default_timeouts',
    help: 'Give operations without a timeout the timeout that their agent recommends.',
    arguments: [{ name: 'ID', kind: 'resource', isRepeated: true }],
    run: (shell, { id }) => withDraft(shell, (draft) => setDefaultTimeouts(shell, draft, id)),
  }),
  defineFreeShellCommand({
    names: 'edit',
    usage: 'edit [xml] [ID …]',
    help: 'Edit the configuration with the editor set in EDITOR.',
    details:
      'If the edited configuration is invalid, you can reopen it with each error shown above the offending line.',
    arguments: [SELECTION],
    run: (shell, words) => withDraft(shell, (draft) => editDraft(shell, draft, words)),
  }),
  defineFreeShellCommand({
    names: 'filter',
    usage: 'filter PROGRAM [xml] [ID …]',
    help: 'Pipe the configuration through a program and load the output.',
    details: 'For example: filter "sed s/10.0.1/10.0.2/"',
    arguments: [{ name: 'PROGRAM', kind: 'text' }, SELECTION],
    least: 1,
    run: (shell, words) => withDraft(shell, (draft) => filterDraft(shell, draft, words)),
  }),
  defineShellCommand({
    names: 'erase',
    help: 'Delete the whole configuration.',
    arguments: [
      { name: 'NODES', kind: ['nodes'], isOptional: true, help: 'also delete the node entries' },
    ],
    options: [{ name: '--force', short: '-f', help: 'do not ask for confirmation' }],
    run: (shell, { nodes, force }) => eraseConfiguration(shell, nodes !== undefined, force),
  }),
];

const SESSION: readonly ShellCommand[] = [
  defineFreeShellCommand({
    names: 'load',
    usage: 'load [xml] update|replace|push FILE|-',
    help: 'Load commands or XML from a file.',
    arguments: [
      { name: 'METHOD', kind: ['update', 'replace', 'push'] },
      { name: 'FILE', kind: 'file' },
    ],
    least: 2,
    run: (shell, words) => withDraft(shell, (draft) => loadDraft(shell, draft, words)),
  }),
  defineFreeShellCommand({
    names: 'save',
    usage: 'save [xml] [ID …] FILE|-',
    help: 'Write the configuration to a file, including secrets.',
    arguments: [SELECTION, { name: 'FILE', kind: 'file' }],
    least: 1,
    run: (shell, words) => withDraft(shell, (draft) => saveDraft(shell, draft, words)),
  }),
  defineShellCommand({
    names: 'refresh reset',
    help: 'Discard pending changes and reload the configuration.',
    run: (shell) => {
      discardDraft(shell);
      return SHELL_EXIT_OK;
    },
  }),
];

export const configureLevel: ShellLevel = {
  name: 'configure',
  commands: [
    ...OBJECT_COMMANDS.map(objectCommand),
    ...READING,
    ...CHANGING,
    ...CONFIGURE_COMMIT_COMMANDS,
    ...CONFIGURE_HISTORY_COMMANDS,
    ...SESSION,
  ],
  leave: leaveConfigureLevel,
  changes: DRAFT_CHANGES,
};

function objectCommand(name: string): ShellCommand {
  return defineFreeShellCommand({
    names: name,
    usage: OBJECT_USAGE[name] ?? name,
    help: OBJECT_HELP[name] ?? `Define an object of type ${name}.`,
    run: (shell, words) =>
      withDraft(shell, (draft) => putObjectInDraft(shell, draft, [name, ...words])),
  });
}

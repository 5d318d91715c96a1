/** The commands that examine the standby nodes and keep their files equal. */
import { defineShellCommand, JSON_OPTION, type ShellCommand } from '../../../core/level.ts';
import { withoutGlobalJson, DRY_RUN_OPTION } from '../../../core/change-report.ts';
import { SHELL_EXIT_FAILED } from '../../../core/shell.ts';

const RESOURCES = [
  {
    name: 'RESOURCE',
    kind: 'service',
    isRepeated: true,
    isOptional: true,
    help: 'default: all resources',
  },
] as const;

export const PREFLIGHT_COMMANDS: readonly ShellCommand[] = [
  defineShellCommand({
    names: 'preflight',
    help: 'Checks on every node whether resources could start there, without changing anything.',
    arguments: RESOURCES,
    options: [JSON_OPTION],
    run: async (shell, { resource, json }) =>
      (await import('./results.ts')).showPreflight(shell, resource, json),
  }),
  defineShellCommand({
    names: 'diff',
    help: 'Shows how the units, programs, settings and shared files of resources differ between this node and the others.',
    arguments: RESOURCES,
    options: [{ name: '--all', help: 'also show the settings that have differed since the setup' }],
    run: async (shell, { resource, all }) =>
      (await import('./diff.ts')).diffResourceFiles(shell, resource, all),
  }),
  defineShellCommand({
    names: 'sync-files',
    help: 'Copies the units, settings, certificates and shared files of resources from this node to the others, and keeps a backup of those it replaces.',
    arguments: RESOURCES,
    options: [
      { name: '--yes', help: 'do not ask for confirmation' },
      {
        name: '--overwrite',
        help: 'also replace or remove files that the other node has changed, or that have never been equal',
      },
      { name: '--delete', help: 'also remove the files that were deleted on this node' },
      {
        name: '--only',
        value: { name: 'PATH', kind: 'file' },
        isRepeated: true,
        help: 'copy only this file or directory, and the targets of its links',
      },
      DRY_RUN_OPTION,
      JSON_OPTION,
    ],
    run: async (shell, input) => {
      const { runUnrecordedChange } = await import('../../../change/run.ts');
      const { planFileSync } = await import('./sync.ts');
      const { withConversations } = await import('../../../host/member-command.ts');
      const options = {
        ...withoutGlobalJson(shell, input),
        overwrite: [],
        refusalCode: SHELL_EXIT_FAILED,
      };
      return withConversations(shell, (open) =>
        runUnrecordedChange(shell, options, (inner) => planFileSync(inner, open, input)),
      );
    },
  }),
];

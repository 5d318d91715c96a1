/** The `vm` level, which changes the guests of `crm setup vm`. */
import { defineShellCommand, type ShellLevel, JSON_OPTION } from '../../core/level.ts';
import { withoutGlobalJson } from '../../core/change-report.ts';

const DRY_RUN = { name: '--dry-run', help: 'check the change, but install nothing' } as const;

const editCommand = defineShellCommand({
  names: 'edit',
  help: "Change a guest's libvirt definition on both nodes.",
  details:
    'The command opens the definition in the editor set in EDITOR, validates it, checks that both nodes could run it, and installs it on both. The change takes effect when the cluster next starts the guest.',
  arguments: [{ name: 'NAME', kind: 'resource' }],
  options: [
    {
      name: '--file',
      value: { name: 'FILE', kind: 'file' },
      help: 'file with the new definition; - for standard input',
    },
    DRY_RUN,
    JSON_OPTION,
  ],
  run: async (shell, input) => {
    const { runChange } = await import('../../change/run.ts');
    const { planGuestEdit } = await import('../../workloads/guest/change.ts');
    return runChange(shell, withoutGlobalJson(shell, input), (context) =>
      planGuestEdit(context, input),
    );
  },
});

const growCommand = defineShellCommand({
  names: 'grow',
  help: "Give the free space of a guest's volume to its last disk.",
  details:
    'To enlarge the volume, run "volume grow" first. The guest sees the new size when the cluster next starts it. A disk cannot shrink again.',
  arguments: [{ name: 'NAME', kind: 'resource' }],
  options: [DRY_RUN, JSON_OPTION],
  run: async (shell, input) => {
    const { runChange } = await import('../../change/run.ts');
    const { planGuestGrowth } = await import('../../workloads/guest/change.ts');
    return runChange(shell, withoutGlobalJson(shell, input), (context) =>
      planGuestGrowth(context, input.name),
    );
  },
});

export const vmShellLevel: ShellLevel = { name: 'vm', commands: [editCommand, growCommand] };

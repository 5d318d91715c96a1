/** The `vm` level, which changes the guests of `crm setup vm`. */
import { defineShellCommand, type ShellLevel } from '../../core/level.ts';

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
  ],
  run: async (shell, input) =>
    (await import('../../workloads/guest/change.ts')).editGuest(shell, input),
});

const growCommand = defineShellCommand({
  names: 'grow',
  help: "Give the free space of a guest's volume to its last disk.",
  details:
    'To enlarge the volume, run "volume grow" first. The guest sees the new size when the cluster next starts it. A disk cannot shrink again.',
  arguments: [{ name: 'NAME', kind: 'resource' }],
  options: [DRY_RUN],
  run: async (shell, input) =>
    (await import('../../workloads/guest/change.ts')).growGuest(shell, input),
});

export const vmShellLevel: ShellLevel = { name: 'vm', commands: [editCommand, growCommand] };

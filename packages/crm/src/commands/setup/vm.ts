/** Defines `crm setup vm`. */
import { defineShellCommand } from '../../core/level.ts';
import {
  DISK_OPTION,
  EXPORT_OPTION,
  PROCEDURE,
  RECIPE_OPTIONS,
  REPLICATION_NETWORK_OPTION,
  SHARED_FILES_OPTION,
  UPDATE_OPTION,
} from './options.ts';

export const vmCommand = defineShellCommand({
  names: 'vm',
  help: 'Move an existing libvirt guest to a replicated disk, and run it in the cluster.',
  details: `${PROCEDURE} The guest is shut down once, and its original disks are kept. The command succeeds when the guest runs, passes its check and could fail over.`,
  arguments: [
    { name: 'GUEST', kind: 'text', isOptional: true, help: 'name or UUID of the libvirt domain' },
  ],
  options: [
    {
      name: '--domain',
      value: { name: 'GUEST', kind: 'text' },
      help: 'alternative to the argument',
    },
    DISK_OPTION,
    REPLICATION_NETWORK_OPTION,
    {
      name: '--copy-from',
      value: { name: 'NODE', kind: 'node' },
      help: 'node with the current disks, if the guest is defined on both',
    },
    {
      name: '--local-network',
      value: { name: 'accept', kind: 'text' },
      help: 'accept a guest that clients cannot follow, because it has only NAT or other networks of its host',
    },
    {
      name: '--check',
      value: { name: 'HOST:PORT|URL|COMMAND', kind: 'text' },
      help: 'port, URL or command that shows whether the guest works; default: none',
    },
    {
      name: '--boot-timeout',
      value: { name: 'DURATION', kind: 'text' },
      help: 'time for which the check may fail, so that the guest can boot or reboot (default: 5min)',
    },
    {
      name: '--shutdown-timeout',
      value: { name: 'DURATION', kind: 'text' },
      help: 'time that the guest gets to shut down (default: 2min)',
    },
    {
      name: '--name',
      value: { name: 'NAME', kind: 'text' },
      help: 'name of the resource and the DRBD resource (default: that of the guest)',
    },
    SHARED_FILES_OPTION,
    ...RECIPE_OPTIONS,
    UPDATE_OPTION,
    EXPORT_OPTION,
  ],
  run: async (shell, input) => {
    const { guest, domain = guest } = input;
    const [usageError] = [
      ...(guest !== undefined && guest !== domain ? ['name only one guest'] : []),
      ...(input.to !== undefined && !input.undo ? ['--to applies only to --undo'] : []),
    ];
    const { runRecipe } = await import('../../recipes/run.ts');
    const { GUEST } = await import('../../workloads/guest/workload.ts');
    return runRecipe(shell, GUEST, { ...input, domain, usageError });
  },
});

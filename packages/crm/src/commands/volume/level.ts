/** The `volume` level: status and maintenance of DRBD-replicated disks, and split-brain recovery. */
import { defineShellCommand, JSON_OPTION, type ShellLevel } from '../../core/level.ts';
import { secureCommand } from './secure.ts';
import { RESOURCE, VOLUME_MAINTENANCE_COMMANDS } from './maintenance.ts';
import { withoutGlobalJson, reportUsageError, DRY_RUN_OPTION } from '../../core/change-report.ts';

export const volumeShellLevel: ShellLevel = {
  name: 'volume',
  commands: [
    defineShellCommand({
      names: 'status',
      help: 'Shows the copies of replicated disks on all nodes, and how much unreplicated data each copy has.',
      details:
        'Queries all nodes over SSH. The exit code is 0 if all copies are in sync. It is 1 if a copy is unreachable, disconnected or resynchronizing, if a disk has failed or is stalled, or if a verification has found differences. Confirming a stall takes 15 seconds.',
      arguments: [{ ...RESOURCE, isOptional: true }],
      options: [JSON_OPTION],
      run: async (shell, { resource, json }) =>
        (await import('./status.ts')).showVolumeStatus(shell, resource, json),
    }),
    defineShellCommand({
      names: 'resolve',
      help: "Resolves a split brain by keeping one node's data and discarding the other node's changes.",
      details:
        "The command first shows what will be lost. It then copies the other node's whole disk to a mountable image in /var/lib/holdfast-volumes on that node. If the copy would leave less than 5% of the file system or less than 100 MiB free, nothing is changed.",
      arguments: [RESOURCE],
      options: [
        {
          name: '--keep',
          value: { name: 'NODE', kind: 'node' },
          help: 'the node whose data is kept',
        },
        { name: '--yes', help: 'do not ask for confirmation' },
        {
          name: '--copy-to',
          value: { name: 'DIR', kind: 'text' },
          help: 'directory for the backup copy, on the other node',
        },
        { name: '--no-copy', help: 'do not back up the discarded data' },
        DRY_RUN_OPTION,
        JSON_OPTION,
      ],
      run: async (shell, input) => {
        const { resource, keep, copyTo, noCopy } = input;
        const options = withoutGlobalJson(shell, input);
        if (keep === undefined) {
          const text = `specify the node whose data to keep: crm volume resolve ${resource} --keep NODE`;
          return reportUsageError(shell, options, text);
        }
        const { runUnrecordedChange } = await import('../../change/run.ts');
        const { planResolution } = await import('./resolve.ts');
        const copy = { keepsCopy: !noCopy, directory: copyTo };
        return runUnrecordedChange(shell, options, (inner) =>
          planResolution(inner, { resource, keep, ...copy }),
        );
      },
    }),
    secureCommand,
    ...VOLUME_MAINTENANCE_COMMANDS,
  ],
};

/** Defines `crm setup service`. */
import { resolve } from 'node:path';
import { defineShellCommand } from '../../core/level.ts';
import {
  ADDRESS_OPTION,
  DISK_OPTION,
  PROCEDURE,
  RECIPE_OPTIONS,
  REPLICATION_NETWORK_OPTION,
  SHARED_FILES_OPTION,
  UPDATE_OPTION,
} from './options.ts';

export const serviceCommand = defineShellCommand({
  names: 'service',
  help: 'Set up units, commands or a Compose project, with a floating address and an optional replicated disk.',
  details: `${PROCEDURE} It succeeds when the service runs, passes its check and could fail over. With --disk, both nodes need DRBD; without --disk or --with, no files are replicated.`,
  options: [
    DISK_OPTION,
    REPLICATION_NETWORK_OPTION,
    {
      name: '--data',
      value: { name: 'new|NODE', kind: 'text' },
      help: "new: create an ext4 filesystem; NODE: keep the filesystem on that node's disk",
    },
    {
      name: '--mount',
      value: { name: 'DIR', kind: 'text' },
      isRepeated: true,
      help: 'directory to replicate, of which a volume can carry several; with --with, a directory on the existing filesystem',
    },
    {
      name: '--copy-from',
      value: { name: 'NODE', kind: 'text' },
      help: 'node whose existing files are copied to the volume, if both have some',
    },
    {
      name: '--with',
      value: { name: 'RESOURCE', kind: 'text' },
      help: 'run on the node of this database, service or volume',
    },
    ADDRESS_OPTION,
    {
      name: '--hot-standby',
      help: 'run and check the service on both nodes, and move only its addresses; for a service without data',
    },
    { name: '--no-hot-standby', help: 'with --update, run the service on one node again' },
    {
      name: '--hot-standby-limit',
      value: { name: 'DURATION', kind: 'text' },
      help: 'how long the check of a hot standby may take before the addresses move (default: 500ms)',
    },
    {
      name: '--service',
      value: { name: 'UNIT|COMMAND', kind: 'text' },
      isRepeated: true,
      help: 'systemd unit, such as shop.service or invoices.timer, or a command line; several start in the given order',
    },
    {
      name: '--compose',
      value: { name: 'FILE', kind: 'file' },
      help: 'Compose file of the project to run, instead of --service',
    },
    {
      name: '--engine',
      value: { name: 'ENGINE', kind: ['docker', 'podman'] },
      help: 'container engine for --compose',
    },
    {
      name: '--project',
      value: { name: 'NAME', kind: 'text' },
      help: 'name of the Compose project (default: its current name)',
    },
    {
      name: '--local',
      value: { name: 'VOLUME|PATH', kind: 'text' },
      isRepeated: true,
      help: 'data of the service, or volume or bind mount of the Compose project, that is not replicated',
    },
    {
      name: '--user',
      value: { name: 'USER', kind: 'text' },
      help: 'user who runs the command and owns a new filesystem (default: root)',
    },
    {
      name: '--check',
      value: { name: 'PORT|URL|COMMAND', kind: 'text' },
      help: 'port, URL or command that shows whether the service works, such as 3306, http://ADDRESS/#expect=TEXT or dns://ADDRESS/NAME; default: none',
    },
    {
      name: '--ready',
      value: { name: 'PORT|URL|COMMAND', kind: 'text' },
      help: 'readiness check of a command, which only the start must pass',
    },
    {
      name: '--name',
      value: { name: 'NAME', kind: 'text' },
      help: 'name of the resource group and the DRBD resource (default: that of the mount point, or else of the first service or the project)',
    },
    SHARED_FILES_OPTION,
    ...RECIPE_OPTIONS,
    UPDATE_OPTION,
  ],
  run: async (shell, input) => {
    const isBroken = [...input.service, ...input.mount, ...input.local].some((each) =>
      each.includes('\n'),
    );
    const [usageError] = [
      ...(isBroken ? ['each --service, --mount and --local must be on one line'] : []),
      ...(input.hotStandby && input.noHotStandby
        ? ['--hot-standby and --no-hot-standby cannot be combined']
        : []),
    ];
    const declined = input.noHotStandby ? 'no' : undefined;
    const hotStandby = input.hotStandby ? 'yes' : declined;
    const { runRecipe } = await import('../../recipes/run.ts');
    const { SERVICE } = await import('../../workloads/service/workload.ts');
    const compose = input.compose && resolve(input.compose);
    return runRecipe(shell, SERVICE, { ...input, compose, hotStandby, usageError });
  },
});

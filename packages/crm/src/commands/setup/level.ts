/** The `setup` level, whose recipes configure a complete replicated service, and the `script` level that lists them. */
import { defineShellCommand, type ShellLevel } from '../../core/level.ts';
import { SHELL_EXIT_OK } from '../../core/shell.ts';
import { kubernetesCommand } from './kubernetes/command.ts';
import {
  DISK_OPTION,
  PLAN_OPTIONS,
  PROCEDURE,
  RECIPE_OPTIONS,
  REPLICATION_NETWORK_OPTION,
} from './options.ts';

const ADDRESS_OPTION = {
  name: '--address',
  value: { name: 'ADDRESS', kind: 'text' },
  help: 'unused IP address that clients will connect to',
} as const;

const serviceCommand = defineShellCommand({
  names: 'service',
  help: 'Set up a service with a replicated disk, a filesystem and a floating address.',
  details: `${PROCEDURE} It succeeds when the service runs and both copies of the disk are up to date. Both nodes need DRBD.`,
  options: [
    DISK_OPTION,
    REPLICATION_NETWORK_OPTION,
    {
      name: '--data',
      value: { name: 'new|NODE', kind: 'text' },
      help: "new: create an ext4 filesystem; NODE: keep the filesystem on that node's disk",
    },
    { name: '--mount', value: { name: 'DIR', kind: 'text' }, help: 'mount point' },
    ADDRESS_OPTION,
    {
      name: '--service',
      value: { name: 'UNIT|COMMAND', kind: 'text' },
      help: 'systemd unit, such as shop.service, or a command line',
    },
    {
      name: '--user',
      value: { name: 'USER', kind: 'text' },
      help: 'user who runs the command and owns a new filesystem (default: root)',
    },
    {
      name: '--check',
      value: { name: 'PORT|URL|COMMAND', kind: 'text' },
      help: 'port, URL or command that shows whether the service works; default: none',
    },
    {
      name: '--ready',
      value: { name: 'PORT|URL|COMMAND', kind: 'text' },
      help: 'readiness check of a command, which only the start must pass',
    },
    {
      name: '--name',
      value: { name: 'NAME', kind: 'text' },
      help: "name of the resource group and the DRBD resource (default: the mount point's last component)",
    },
    ...RECIPE_OPTIONS,
  ],
  run: async (shell, input) => {
    const { runRecipe } = await import('./run-recipe.ts');
    const { SERVICE_RECIPE } = await import('./service/recipe.ts');
    const { data, mount, address, service, user, check, ready, name } = input;
    const disk = input.disk.length === 0 ? undefined : input.disk.join(',');
    const options = {
      ...{ disk, data, mount, address, service, user, check, ready, name },
      'replication-network': input.replicationNetwork,
    };
    return runRecipe(shell, SERVICE_RECIPE, { ...input, options });
  },
});

const postgresCommand = defineShellCommand({
  names: 'postgres',
  help: 'Set up a PostgreSQL primary, a streaming standby and a floating address.',
  details: `${PROCEDURE} It succeeds when the standby streams and can be promoted. An existing database must be running, and is restarted once.`,
  options: [
    ADDRESS_OPTION,
    {
      name: '--data',
      value: { name: 'new|NODE', kind: 'text' },
      help: 'new: create a database; NODE: replicate the database that runs on that node',
    },
    {
      name: '--password-file',
      value: { name: 'FILE', kind: 'file' },
      help: 'file with the password of the role postgres; - for standard input',
    },
    {
      name: '--synchronous',
      value: { name: 'ANSWER', kind: ['yes', 'no', 'strict'] },
      help: 'whether commits wait for the standby; strict: even while it is down (default: yes)',
    },
    {
      name: '--port',
      value: { name: 'PORT', kind: 'text' },
      help: 'port of the new or existing server (default: 5432)',
    },
    {
      name: '--name',
      value: { name: 'NAME', kind: 'text' },
      help: 'name of the resource (default: db)',
    },
    ...RECIPE_OPTIONS,
  ],
  run: async (shell, input) => {
    const { runRecipe } = await import('./run-recipe.ts');
    const { POSTGRES_RECIPE } = await import('./postgres/recipe.ts');
    const { address, data, synchronous, port, name } = input;
    const options = { address, data, synchronous, port, name };
    return runRecipe(shell, POSTGRES_RECIPE, { ...input, options });
  },
});

const nodeCommand = defineShellCommand({
  names: 'node',
  help: 'Prepare a replacement node for the recipes in use.',
  details:
    'The node must have joined the cluster and be in standby. The command compares it with the other node over SSH, and prints its plan before it changes anything. It can be repeated.',
  arguments: [{ name: 'NODE', kind: 'node' }],
  options: [
    {
      name: '--disk',
      value: { name: '[VOLUME=]DISK', kind: 'text' },
      isRepeated: true,
      help: "the node's block device for a volume (default: the path of the old node's disk)",
    },
    ...PLAN_OPTIONS,
  ],
  run: async (shell, input) => {
    const { prepareNode } = await import('./replacement/command.ts');
    return prepareNode(shell, input);
  },
});

const RECIPE_COMMANDS = [serviceCommand, postgresCommand, kubernetesCommand];

export const setupShellLevel: ShellLevel = {
  name: 'setup',
  commands: [...RECIPE_COMMANDS, nodeCommand],
};

export const scriptShellLevel: ShellLevel = {
  name: 'script',
  commands: [
    defineShellCommand({
      names: 'list',
      help: 'List the recipes of "crm setup".',
      run: (shell) => {
        for (const { names, help } of RECIPE_COMMANDS)
          shell.io.out(`crm setup ${names.join('').padEnd(12)}${help}\n`);
        return SHELL_EXIT_OK;
      },
    }),
  ],
};

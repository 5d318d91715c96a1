/** The `setup` level, whose recipes configure a complete replicated service, and the `script` level that lists them. */
import { defineShellCommand, JSON_OPTION, type ShellLevel } from '../../core/level.ts';
import { SHELL_EXIT_OK } from '../../core/shell.ts';
import { kubernetesCommand } from './kubernetes.ts';
import {
  ADDRESS_OPTION,
  PLAN_OPTIONS,
  PROCEDURE,
  RECIPE_OPTIONS,
  REPLICATION_NETWORK_OPTION,
  SHARED_FILES_OPTION,
  UPDATE_OPTION,
} from './options.ts';
import { removeCommand } from './remove.ts';
import { deployCommand } from './deploy.ts';
import { serviceCommand } from './service.ts';
import { vmCommand } from './vm.ts';
import { withoutGlobalJson } from '../../core/change-report.ts';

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
    REPLICATION_NETWORK_OPTION,
    {
      name: '--name',
      value: { name: 'NAME', kind: 'text' },
      help: 'name of the resource (default: db)',
    },
    SHARED_FILES_OPTION,
    ...RECIPE_OPTIONS,
    UPDATE_OPTION,
  ],
  run: async (shell, input) => {
    const { runRecipe } = await import('../../recipes/run.ts');
    const { POSTGRES } = await import('../../workloads/postgres/workload.ts');
    return runRecipe(shell, POSTGRES, input);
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
    JSON_OPTION,
  ],
  run: async (shell, input) => {
    const { prepareNode } = await import('../../recipes/prepare-node.ts');
    return prepareNode(shell, input);
  },
});

const rebuildCommand = defineShellCommand({
  names: 'rebuild',
  help: 'Prepare both nodes for their services after crm cluster restore.',
  details:
    'The command creates empty volumes and databases, unless a node still has a copy, which is then used. It ends maintenance mode and starts the storage and the addresses, but keeps the applications stopped, so that you can restore their data. It prints its plan before it changes anything. After an interruption, run it again.',
  options: [
    {
      name: '--disk',
      value: { name: '[NODE:][VOLUME=]DISK', kind: 'text' },
      isRepeated: true,
      help: "block device for a volume (default: the path of the old node's disk)",
    },
    {
      name: '--data',
      value: { name: 'DATABASE=NODE', kind: 'text' },
      isRepeated: true,
      help: 'the copy to keep if both nodes have the database (default: the one that has every commit, or else the latest)',
    },
    ...PLAN_OPTIONS,
    JSON_OPTION,
  ],
  run: async (shell, input) => {
    const { rebuildPair } = await import('../../recipes/rebuild.ts');
    return rebuildPair(shell, input);
  },
});

const updateCommand = defineShellCommand({
  names: 'update',
  help: "Give services and volumes from an earlier release this release's settings, or move their replication to another network.",
  details:
    'The command lengthens start timeouts, lets the cluster run the check of a command, and stops the restart of one service from restarting those beside it. It also adds the authentication, timers and copy rates of the recipes to the DRBD files of both nodes, without a disconnection, and keeps the values that you have set. It prints its plan before it changes anything, and can be repeated. With --replication-network, it instead moves the replication of volumes and databases while they run, and restores the previous settings if the standby does not reconnect. Upgrade both nodes first.',
  arguments: [
    {
      name: 'NAME',
      kind: 'resource',
      isOptional: true,
      help: 'a service, a DRBD resource or a database (default: all)',
    },
  ],
  options: [
    REPLICATION_NETWORK_OPTION,
    { name: '--yes', help: 'apply the plan without a prompt' },
    { name: '--dry-run', help: 'print the plan, but change nothing' },
    JSON_OPTION,
  ],
  run: async (shell, input) => {
    const { updateSetups } = await import('../../recipes/update.ts');
    return updateSetups(shell, withoutGlobalJson(shell, input));
  },
});

const RECIPE_COMMANDS = [serviceCommand, postgresCommand, kubernetesCommand, vmCommand];

export const setupShellLevel: ShellLevel = {
  name: 'setup',
  commands: [
    ...RECIPE_COMMANDS,
    deployCommand,
    nodeCommand,
    rebuildCommand,
    updateCommand,
    removeCommand,
  ],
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

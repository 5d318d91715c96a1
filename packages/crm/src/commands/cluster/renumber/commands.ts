/** Defines `cluster renumber`. Its implementation is loaded on demand. */
import { errorMessage, fail } from '@holdfast/base';
import { defineShellCommand, JSON_OPTION, type ShellCommand } from '../../../core/level.ts';
import { SHELL_EXIT_OK } from '../../../core/shell.ts';
import type { StepRequest } from './node-steps.ts';

export const CLUSTER_RENUMBER_COMMANDS: readonly ShellCommand[] = [
  defineShellCommand({
    names: 'renumber',
    help: 'Change the IP addresses of a pair, its services and its fence devices.',
    details: `Run this command on one node, before or after the hosts have booted with their new addresses. It stops the cluster, replaces the addresses in the configuration of both nodes, and starts the cluster again. It does not configure interfaces or devices. To resume after an interruption, repeat it on either node.
If the pair cannot be renumbered, for example because it runs Kubernetes, nothing is changed and the exit code is 3.`,
    arguments: [
      {
        name: 'MAPPING',
        kind: 'text',
        isRepeated: true,
        help: 'OLD=NEW, with two addresses or two subnets of the same size; the most specific one applies',
      },
    ],
    options: [
      {
        name: '--no-start',
        help: 'prepare for another network: do not test the new addresses, and leave the cluster stopped',
      },
      { name: '--yes', help: 'apply the changes without a prompt' },
      { name: '--dry-run', help: 'check the nodes and list the changes, but change nothing' },
      JSON_OPTION,
    ],
    run: async (shell, input) =>
      (await import('./renumber.ts')).renumberCluster(shell, input.mapping, input),
  }),
  defineShellCommand({
    names: 'renumber-step',
    help: 'Perform one step of crm cluster renumber (internal use only).',
    run: async (shell) => {
      const { runNodeStep } = await import('./node-steps.ts');
      const answer = await shell.io
        .readFile('-')
        .then((text) => runNodeStep(shell, JSON.parse(text) as StepRequest))
        .catch((cause: unknown) => fail(errorMessage(cause)));
      shell.io.out(`${JSON.stringify(answer)}\n`);
      return SHELL_EXIT_OK;
    },
  }),
];

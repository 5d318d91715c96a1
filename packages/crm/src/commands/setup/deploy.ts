/** Defines `crm setup deploy`. */
import { defineShellCommand, JSON_OPTION } from '../../core/level.ts';
import { PLAN_OPTIONS } from './options.ts';

export const deployCommand = defineShellCommand({
  names: 'deploy',
  help: 'Install a new version of a Compose project on both nodes, and roll back if it fails.',
  details:
    'The new version consists of the files and images on this node. The command copies them to the other node, restarts the project, and waits for its health checks and its service check. A rollback restores files and images, but not data. To finish an interrupted deployment, run the command again on either node.',
  arguments: [{ name: 'NAME', kind: 'resource' }],
  options: [
    {
      name: '--compose',
      value: { name: 'FILE', kind: 'file' },
      help: 'file that replaces the installed Compose file',
    },
    {
      name: '--local',
      value: { name: 'VOLUME|PATH', kind: 'text' },
      isRepeated: true,
      help: 'additional volume or bind mount that is not replicated',
    },
    {
      name: '--timeout',
      value: { name: 'DURATION', kind: 'text' },
      help: 'time for the service check to pass after the start (default: the start timeout)',
    },
    ...PLAN_OPTIONS,
    JSON_OPTION,
  ],
  run: async (shell, input) => {
    const { runDeploy } = await import('../../workloads/compose/deploy/run.ts');
    return runDeploy(shell, input);
  },
});

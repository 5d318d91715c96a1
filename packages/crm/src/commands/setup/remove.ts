/** The definition of `crm setup remove`. */
import { defineShellCommand, JSON_OPTION } from '../../core/level.ts';
import { EXPORT_OPTION } from './options.ts';
import { withoutGlobalJson } from '../../core/change-report.ts';

export const removeCommand = defineShellCommand({
  names: 'remove',
  help: 'Stop and remove what a recipe has set up, and keep the data.',
  details:
    'NAME is the --name of a service, database, virtual machine or Kubernetes setup. Both nodes must be online. The command prints its plan before it changes anything, and reports where the newest data is. A virtual machine becomes a plain libvirt guest with its current data; nothing else is started outside the cluster.',
  arguments: [{ name: 'NAME', kind: 'resource' }],
  options: [
    EXPORT_OPTION,
    { name: '--yes', help: 'apply the plan without a prompt' },
    { name: '--dry-run', help: 'print the plan, but change nothing' },
    JSON_OPTION,
  ],
  run: async (shell, input) => {
    const { runChange } = await import('../../change/run.ts');
    const { planSetupRemoval } = await import('../../recipes/remove.ts');
    return runChange(shell, withoutGlobalJson(shell, input), (context) =>
      planSetupRemoval(context, input),
    );
  },
});

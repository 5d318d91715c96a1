/** Defines `crm volume secure`. */
import { defineShellCommand, JSON_OPTION } from '../../core/level.ts';
import { REPLICATION_NETWORK_OPTION } from '../setup/options.ts';
import { withoutGlobalJson } from '../../core/change-report.ts';

export const secureCommand = defineShellCommand({
  names: 'secure',
  help: 'Authenticate the replication link of a running volume, set verify-alg, or move it to another network.',
  details:
    'The command checks both nodes over SSH, and prints its plan before it changes anything. It keeps an existing secret and existing algorithms. After an interruption, run it again.',
  arguments: [{ name: 'RESOURCE', kind: 'text', help: 'the resource name in drbd.conf' }],
  options: [
    REPLICATION_NETWORK_OPTION,
    { name: '--yes', help: 'apply the plan without a prompt' },
    { name: '--dry-run', help: 'check the nodes and print the plan, but change nothing' },
    JSON_OPTION,
  ],
  run: async (shell, input) => {
    const { runChange } = await import('../../change/run.ts');
    const { planSecuring } = await import('../../workloads/volume/secure/run.ts');
    return runChange(shell, withoutGlobalJson(shell, input), (context) =>
      planSecuring(context, input),
    );
  },
});

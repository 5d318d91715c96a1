/** Implements `crm setup update`. */
import { recipeUpdates } from '@holdfast/crm-status';
import {
  type CrmShell,
  reportShellDaemonFault,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { readCrmStatus } from '../status/command.ts';
import { confirmPlan } from './confirm.ts';
import { runCrmCommands } from './resources.ts';
import { reportDryRun, reportObstacles } from './run-recipe.ts';

type UpdateInput = {
  readonly name?: string | undefined;
  readonly yes: boolean;
  readonly dryRun: boolean;
};

export async function updateSetups(
  shell: CrmShell,
  { name, yes, dryRun }: UpdateInput,
): Promise<ShellExitCode> {
  const status = await readCrmStatus(shell);
  if (!status.ok) return reportShellDaemonFault(shell, status.fault);
  const { found } = status.value;
  if (name !== undefined && found.resources.every(({ xmlId }) => xmlId !== name))
    return reportObstacles(shell, [
      `there is no service named ${name}; crm status lists the groups`,
    ]);
  const updates = recipeUpdates(found).filter(({ service }) => service === (name ?? service));
  if (updates.length === 0) {
    shell.io.out('Nothing needs to be updated.\n');
    return SHELL_EXIT_OK;
  }
  shell.io.out(`Plan:\n${updates.map(({ text }) => `  - ${text}\n`).join('')}`);
  if (dryRun) return reportDryRun(shell);
  const confirmed = await confirmPlan(shell, [], { yes, overwrite: [] });
  if (!confirmed.ok) return reportObstacles(shell, confirmed.fault);
  const applied = await runCrmCommands(
    shell,
    updates.flatMap(({ commands }) => commands),
  );
  if (!applied.ok)
    return reportObstacles(shell, [`${applied.fault}; to continue, repeat the command`]);
  shell.io.out('The services have been updated.\n');
  return SHELL_EXIT_OK;
}

/** `crm cluster join --dry-run` on a new host. It contacts no member, because a join code can be used only once. */
import { hostname } from 'node:os';
import { firstNodeQuestions, newNodeSteps } from '@holdfast/bootstrap';
import type { ChangeReport } from '../../../../core/change-report.ts';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../../../core/shell.ts';
import { hostAddresses } from '../host.ts';
import {
  givenSetupAnswers,
  type NodeOptionsInput,
  reportSetupFaults,
  setupNodeName,
} from '../options.ts';
import { invalidOptions } from '../../../../core/questions/questions.ts';
import { interruptedSetupRecord, obstacleToSetup } from '../record.ts';
import { foreignSetupFiles } from '../run-steps.ts';

export async function previewJoin(
  shell: CrmShell,
  input: NodeOptionsInput & { readonly replace: string | undefined; readonly force: boolean },
  report: ChangeReport,
): Promise<ShellExitCode> {
  const record = interruptedSetupRecord(shell);
  const named = setupNodeName(input.replace ?? input.node ?? record?.node ?? hostname());
  if (!named.ok) return reportSetupFaults(shell, [named.fault]);
  const node = named.value;
  const obstacle = obstacleToSetup(record, { command: 'join', node });
  const faults = obstacle === undefined ? await optionFaults(shell, input, node) : [obstacle];
  if (faults.length > 0) return reportSetupFaults(shell, faults);
  const steps = newNodeSteps({ key: 'new', conf: '', watchdog: undefined });
  const foreign = foreignSetupFiles(shell, steps, record);
  if (foreign.length > 0 && !input.force && !shell.options.isForced)
    return reportShellError(shell, foreignFilesText(foreign));
  report.changed();
  shell.io.out(`${node} would join the cluster. No member was contacted.\n`);
  return SHELL_EXIT_OK;
}

export function foreignFilesText(paths: readonly string[]): string {
  return `this host has files from another cluster: ${paths.join(', ')}; use --force to move them aside and join anyway`;
}

async function optionFaults(
  shell: CrmShell,
  input: NodeOptionsInput,
  node: string,
): Promise<readonly string[]> {
  const given = await givenSetupAnswers(shell, input);
  if (!given.ok) return given.fault;
  return invalidOptions(firstNodeQuestions(hostAddresses(), node, given.value), given.value);
}

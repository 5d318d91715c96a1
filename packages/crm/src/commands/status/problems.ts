/** Explains the findings of a status that the shell has read. */
import type { StatusProblem, StatusWithFindings } from '@holdfast/crm-status';
import { statusProblems } from '@holdfast/crm-status/explain';
import type { CrmShell } from '../../core/shell.ts';
import { readClusterFacts } from '../explain/facts.ts';

export async function findStatusProblems(
  shell: CrmShell,
  status: StatusWithFindings,
): Promise<readonly StatusProblem[]> {
  return statusProblems(await readClusterFacts(shell, status), status.findings);
}

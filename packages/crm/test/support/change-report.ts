/** Runs a repeatable command with `--json`. */
import type { Difference } from '#src/core/change-report.js';
import type { InProcess } from './crm.js';

type Printed = {
  readonly changed: boolean;
  readonly differences: readonly Difference[];
  readonly errors: readonly string[];
};

export async function changeReportOf(
  shell: InProcess,
  ...words: readonly string[]
): Promise<Printed & { readonly code: number }> {
  shell.said.out = '';
  const code = await shell.runCommand(...words, '--json');
  return { code, ...(JSON.parse(shell.said.out) as Printed) };
}

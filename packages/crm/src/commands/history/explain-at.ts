/**
 * Implements `crm explain --at`, which explains a past decision by using the input CIB that was stored with that
 * decision.
 */
import { epochMs } from '@holdfast/base';
import { describeCibReadFault, readCib } from '@holdfast/cib';
import { momentText } from '@holdfast/crm-status';
import { simulateWhatIf } from '@holdfast/scheduler';
import { showScheduleAnswer } from '../simulate/command.ts';
import { parseReportWindow } from '../report/time-window.ts';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { fetchDecision, readClusterHistory } from './fetch.ts';
import { findDecisionAt } from './find-decision.ts';

type PastQuestion = {
  readonly at: string;
  readonly subject: string;
  readonly isWhole: boolean;
  readonly isJson: boolean;
};

export async function explainPastDecision(
  shell: CrmShell,
  { at, subject, isWhole, isJson }: PastQuestion,
): Promise<ShellExitCode> {
  const nowMs = shell.io.now();
  const window = parseReportWindow(undefined, undefined, nowMs);
  if (!window.ok) return reportShellError(shell, window.fault, SHELL_EXIT_USAGE);
  const { decisions } = await readClusterHistory(shell, window.value, false);
  const found = findDecisionAt(decisions, { at, subject }, nowMs);
  if (!found.ok) return reportShellError(shell, found.fault);
  const whole = await fetchDecision(shell, found.value);
  if (!whole.ok) return reportShellError(shell, whole.fault);
  const { decision, xml } = whole.value;
  const read = readCib(xml);
  if (!read.ok) return reportShellError(shell, describeCibReadFault(read.fault));
  const { cib } = read.value;
  const again = simulateWhatIf({ cib, now: epochMs(decision.atMs), explain: true });
  if (!again.ok || again.value.ledger === undefined)
    return reportShellError(shell, `decision ${found.value.name} cannot be replayed`);
  if (!isJson) {
    const { name, node, atMs, why } = found.value;
    shell.io.out(`Decision ${name}, ${momentText(atMs)} on ${node}: ${why}\n`);
  }
  return showScheduleAnswer(shell, { subject, isWhole, isJson }, again.value.ledger);
}

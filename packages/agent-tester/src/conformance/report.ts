/** Formats the human-readable test report. */
import { formatDuration } from '@holdfast/base';
import type { CheckResult, AgentTestReport } from './protocol.ts';

const WORDS: Readonly<Record<CheckResult['outcome'], string>> = {
  passed: 'ok',
  failed: 'FAULT',
  skipped: '-',
};
const WIDTH = 7;

/** Formats the result of a finished check. Checks that could not run are counted in the summary. */
export function agentCheckText(check: CheckResult): string {
  const { outcome, title, faults, advice } = check;
  const indent = ' '.repeat(WIDTH);
  const why = check.reason === undefined ? '' : `: ${check.reason}`;
  const lines = [
    `${WORDS[outcome].padEnd(WIDTH)}${title}${why}`,
    ...(outcome === 'failed' && faults.length === 0 ? [`${indent}same cause as above`] : []),
    ...faults.map((fault) => `${indent}${fault}`),
    ...advice.map((text) => `${indent}advice: ${text}`),
  ];
  return `${lines.join('\n')}\n`;
}

/** Formats the summary at the end of the report. */
export function agentTestReportText({
  checks,
  outcome,
  obstacle,
  tookMs,
}: AgentTestReport): string {
  const count = (wanted: CheckResult['outcome']): number =>
    checks.filter((check) => check.outcome === wanted).length;
  const faults = checks.reduce((sum, check) => sum + check.faults.length, 0);
  const skipped = count('skipped');
  const untried = skipped === 0 ? '' : `, ${skipped} skipped`;
  const passes = count('passed');
  const passed = `${passes} ${passes === 1 ? 'check' : 'checks'} passed${untried}, in ${formatDuration(tookMs)}`;
  const rest = obstacle === undefined ? '' : `The remaining checks were skipped: ${obstacle}.\n`;
  switch (outcome) {
    case 'passed':
      return `No fault found: ${passed}.\n`;
    case 'incomplete':
      return `${rest}No errors found so far: ${passed}.\n`;
    case 'failed':
      return `${rest}${faults} ${faults === 1 ? 'fault' : 'faults'} found; ${passed}.\n`;
  }
}

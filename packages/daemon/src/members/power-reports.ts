/** Shares what this node's power monitor has found, so that every member can show it. */
import type { PowerEvidenceRecord } from '@holdfast/ipc';
import type { NodeMachine } from '@holdfast/node';
import { powerMonitorStatus } from '@holdfast/power-monitor';
import { type MemberReport, reportEntries, reportText } from './report-values.ts';
import { type MemberReportPublisher, publishMemberReport, readMemberReports } from './reports.ts';

/** Returns a function that publishes the findings if they have changed. */
export function openPowerReportPublisher(driver: MemberReportPublisher): () => void {
  const { node } = driver.parts;
  let revision = 0;
  let published = '[]';
  return () => {
    if (node.power.revision === revision) return;
    revision = node.power.revision;
    const entries = powerMonitorStatus(node.power);
    const text = JSON.stringify(entries);
    if (text === published) return;
    published = text;
    void publishMemberReport(driver, 'power', entries.length === 0 ? null : { entries }).then(
      (isSent) => {
        if (!isSent) published = '';
      },
    );
  };
}

function findings(node: NodeMachine): readonly MemberReport[] {
  const members = node.power.members.map(({ name }): string => name);
  const reports = readMemberReports(node, 'power');
  return members
    .flatMap((name) => reportEntries(reports.get(name)))
    .filter(({ target }) => members.includes(reportText(target)));
}

const BEST_FIRST = ['verified', 'unverified', 'limited', 'unavailable'] as const;

/** Returns the best finding of any member about the target, because one member's evidence is enough. */
export function powerEvidenceRecord(
  node: NodeMachine,
  target: string,
): PowerEvidenceRecord | undefined {
  const own = findings(node).filter((finding) => finding['target'] === target);
  for (const state of BEST_FIRST) {
    const finding = own.find(({ evidence }) => evidence === state);
    if (finding !== undefined) return { state, detail: reportText(finding['detail']) };
  }
  return undefined;
}

/** Returns a warning for each device that reports a running member as off. */
export function powerMisreportWarnings(node: NodeMachine): readonly string[] {
  const errors = findings(node).flatMap(({ errors }) =>
    Array.isArray(errors) ? errors.map(reportText) : [],
  );
  return [...new Set(errors)];
}

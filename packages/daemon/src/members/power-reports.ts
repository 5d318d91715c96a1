/** Shares what this node's power monitor has found, so that every member can show it. */
import type { NodeName } from '@holdfast/base';
import type { PowerEvidenceRecord } from '@holdfast/ipc';
import { distrustedPaths, type FenceQueryTime, type NodeMachine } from '@holdfast/node';
import { type PowerFinding, powerMonitorStatus } from '@holdfast/power-monitor';
import type { FailingQuery } from '@holdfast/readiness';
import { trackSlowQueries } from './slow-queries.ts';
import { type MemberReport, reportEntries, reportText, reportTime } from './report-values.ts';
import { type MemberReportPublisher, publishMemberReport, readMemberReports } from './reports.ts';

/** Returns a function that publishes the findings if they have changed. */
export function openPowerReportPublisher(driver: MemberReportPublisher): () => void {
  const { node } = driver.parts;
  const slowQueries = trackSlowQueries();
  let revision = 0;
  let published = '[]';
  return () => {
    if (node.power.revision === revision) return;
    revision = node.power.revision;
    const entries = powerMonitorStatus(node.power).map((finding) => ({
      ...finding,
      failures: failingQueries(node.power, finding.target),
      slow: slowQueries(node.power.peers.get(finding.target)?.paths ?? []),
    }));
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

/** Ignores a single failure, unless it has suspended the queries, as a denied login does. */
function failingQueries(
  { peers, denied }: NodeMachine['power'],
  target: NodeName,
): readonly MemberReport[] {
  return (peers.get(target)?.paths ?? []).flatMap(({ device: { id }, failure, failures }) =>
    failure !== undefined && (failures > 1 || denied.has(id)) ? [{ device: id, failure }] : [],
  );
}

/** Returns the fencing paths whose periodic queries are failing. */
export function failingQueryRecords(
  node: NodeMachine,
  members: readonly string[],
): readonly FailingQuery[] {
  const reports = readMemberReports(node, 'power');
  return members.flatMap((executor) =>
    reportEntries(reports.get(executor)).flatMap(({ target, failures }) =>
      reportEntries({ entries: failures }).map(({ device, failure }) => ({
        executor,
        target: reportText(target),
        device: reportText(device),
        failure: reportText(failure),
      })),
    ),
  );
}

/** Returns the devices whose periodic queries are slow. */
export function slowQueryRecords(node: NodeMachine): readonly FenceQueryTime[] {
  return findings(node).flatMap(({ target, slow }) =>
    reportEntries({ entries: slow }).map(({ device, tookMs }) => ({
      target: reportText(target),
      device: reportText(device),
      tookMs: reportTime(tookMs) ?? 0,
    })),
  );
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

/** Returns whether the target's peer would skip the fencing delay if the target hung now. */
export function neighborEvidenceRecord(
  node: NodeMachine,
  target: string,
): PowerFinding['neighbor'] {
  const entries = findings(node).flatMap((finding) =>
    finding['target'] === target ? (finding['neighbor'] ?? []) : [],
  );
  const [found] = reportEntries({ entries });
  return (
    found && { isAvailable: found['isAvailable'] === true, detail: reportText(found['detail']) }
  );
}

/** Returns a warning for each device that reports, or is distrusted for having reported, a running member as off. */
export function powerMisreportWarnings(node: NodeMachine): readonly string[] {
  const errors = findings(node).flatMap(({ errors }) =>
    Array.isArray(errors) ? errors.map(reportText) : [],
  );
  return [...new Set([...errors, ...distrustedPaths(node).map(({ words }) => words)])];
}

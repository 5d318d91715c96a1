/** Shares what this node's power monitor has found, so that every member can show it. */
import type { NodeName } from '@holdfast/base';
import type { PowerEvidenceRecord } from '@holdfast/ipc';
import type { ReportEntry } from '@holdfast/ipc/reports';
import { distrustedPaths, type FenceQueryTime, type NodeMachine } from '@holdfast/node';
import { type PowerFinding, powerMonitorStatus } from '@holdfast/power-monitor';
import type { FailingQuery } from '@holdfast/readiness';
import { trackSlowQueries } from './slow-queries.ts';
import {
  listReport,
  type MemberReportPublisher,
  publishMemberReport,
  readMemberEntries,
} from './reports.ts';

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
    void publishMemberReport(driver, 'power', listReport(entries)).then((isSent) => {
      if (!isSent) published = '';
    });
  };
}

/** Ignores a single failure, unless it has suspended the queries, as a denied login does. */
function failingQueries(
  { peers, denied }: NodeMachine['power'],
  target: NodeName,
): ReportEntry<'power'>['failures'] {
  return (peers.get(target)?.paths ?? []).flatMap(({ device: { id }, failure, failures }) =>
    failure !== undefined && (failures > 1 || denied.has(id)) ? [{ device: id, failure }] : [],
  );
}

/** Returns the fencing paths whose periodic queries are failing. */
export function failingQueryRecords(
  node: NodeMachine,
  members: readonly string[],
): readonly FailingQuery[] {
  return readMemberEntries(node, 'power', members).flatMap(({ node: executor, target, failures }) =>
    failures.map((each) => ({ executor, target, ...each })),
  );
}

/** Returns the devices whose periodic queries are slow. */
export function slowQueryRecords(node: NodeMachine): readonly FenceQueryTime[] {
  return findings(node).flatMap(({ target, slow }) => slow.map((each) => ({ target, ...each })));
}

function findings(node: NodeMachine): readonly ReportEntry<'power'>[] {
  const members = node.power.members.map(({ name }): string => name);
  return readMemberEntries(node, 'power', members).filter(({ target }) => members.includes(target));
}

const BEST_FIRST = ['verified', 'unverified', 'limited', 'unavailable'] as const;

/** Returns the best finding of any member about the target, because one member's evidence is enough. */
export function powerEvidenceRecord(
  node: NodeMachine,
  target: string,
): PowerEvidenceRecord | undefined {
  const own = findings(node).filter((finding) => finding.target === target);
  for (const state of BEST_FIRST) {
    const finding = own.find(({ evidence }) => evidence === state);
    if (finding !== undefined) return { state, detail: finding.detail };
  }
  return undefined;
}

/** Returns whether the target's peer would skip the fencing delay if the target hung now. */
export function neighborEvidenceRecord(
  node: NodeMachine,
  target: string,
): PowerFinding['neighbor'] {
  return findings(node).find((each) => each.target === target && each.neighbor)?.neighbor;
}

/** Returns a warning for each device that reports, or is distrusted for having reported, a running member as off. */
export function powerMisreportWarnings(node: NodeMachine): readonly string[] {
  const errors = findings(node).flatMap(({ errors }) => errors);
  return [...new Set([...errors, ...distrustedPaths(node).map(({ words }) => words)])];
}

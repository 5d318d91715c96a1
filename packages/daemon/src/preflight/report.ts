/** The member report with a node's preflight results. The node stores its start records in the same format. */
import { LIVE_MIGRATION } from '@holdfast/base';
import type { PreflightRecord, StartRecord } from '@holdfast/ipc';
import type { NodeMachine } from '@holdfast/node';
import {
  digestForEarlierReleases,
  type Obstacle,
  type ReadinessInput,
  startProblems,
} from '@holdfast/readiness';
import {
  type MemberReport,
  reportEntries,
  reportText,
  reportTime,
} from '../members/report-values.ts';
import { readMemberReports } from '../members/reports.ts';

const PROBLEMS_MAX = 3;

/**
 * Leaves out what the forecast does not need.
 *
 * Releases before 0.6.0 take every problem and every difference for an obstacle to a failover. The obstacles to a live
 * migration, and the digests that have a basis, are therefore in fields that those releases ignore.
 */
export function preflightReport(
  records: readonly PreflightRecord[],
  reboot: readonly Obstacle[],
  peers: readonly PreflightRecord[] = [],
): MemberReport {
  const entries = records.map(
    ({ resource, settings, fingerprint, problems, files, starts, learned }) => ({
      ...{ resource, settings, fingerprint, starts, learned },
      problems: startProblems({ problems }).filter(
        ({ code }, index, all) =>
          index < PROBLEMS_MAX || all.findIndex((each) => each.code === code) === index,
      ),
      migration: problems.find(({ code }) => code === LIVE_MIGRATION)?.message,
      files: files
        .filter(({ mustMatch }) => mustMatch)
        .map((file) =>
          file.basis === undefined
            ? file
            : {
                ...file,
                digest: digestForEarlierReleases(file, resource, peers),
                value: file.digest,
              },
        ),
    }),
  );
  return { entries, reboot };
}

/** Releases before 0.6.0 reject a response in which a file has a basis. */
export function recordForEarlierReleases(
  record: PreflightRecord,
  peers: readonly PreflightRecord[],
): PreflightRecord {
  const files = record.files.map((file) => ({
    name: file.name,
    path: file.path,
    digest: digestForEarlierReleases(file, record.resource, peers),
    mustMatch: file.mustMatch,
  }));
  return { ...record, files };
}

export function readPreflightReports(
  node: NodeMachine,
  members: readonly string[],
): Required<Pick<ReadinessInput, 'preflights' | 'rebootProblems'>> {
  const reports = readMemberReports(node, 'preflight');
  return {
    preflights: members.flatMap((name) => preflightRecordsIn(reports.get(name), name)),
    rebootProblems: members.flatMap((subject) =>
      textFields(reports.get(subject)?.['reboot'], ['code', 'text', 'fix']).map((each) => ({
        ...each,
        subject,
      })),
    ),
  };
}

export function preflightRecordsIn(
  report: MemberReport | undefined,
  node: string,
): readonly PreflightRecord[] {
  return reportEntries(report).map(
    ({ resource, settings, fingerprint, problems, migration, files, starts, learned }) => ({
      node,
      resource: reportText(resource),
      settings: reportText(settings),
      fingerprint: reportText(fingerprint),
      problems: [
        ...textFields(problems, ['code', 'message']),
        ...(typeof migration === 'string'
          ? [{ code: LIVE_MIGRATION, message: reportText(migration) }]
          : []),
      ],
      unknown: [],
      ...(Array.isArray(learned) && { learned: learned.map(reportText) }),
      files: reportEntries({ entries: files }).map(fileOf),
      starts: reportEntries({ entries: starts }).map(startRecordOf),
    }),
  );
}

function fileOf({
  name,
  path,
  digest,
  basis,
  value,
}: MemberReport): PreflightRecord['files'][number] {
  return {
    name: reportText(name),
    path: reportText(path),
    digest: reportText(value ?? digest),
    mustMatch: true,
    ...(basis !== undefined && { basis: reportText(basis) }),
  };
}

function startRecordOf(entry: MemberReport): StartRecord {
  const { task, fingerprint, peerFingerprints: peers, atMs, tookMs, failure } = entry;
  return {
    task: task === 'promote' ? task : 'start',
    fingerprint: reportText(fingerprint),
    peerFingerprints: Array.isArray(peers) ? peers.map(reportText) : [],
    atMs: reportTime(atMs) ?? 0,
    tookMs: reportTime(tookMs) ?? 0,
    failure: failure === null ? null : reportText(failure),
  };
}

function textFields<Name extends string>(
  entries: unknown,
  names: readonly Name[],
): readonly Record<Name, string>[] {
  return reportEntries({ entries }).map(
    (entry) =>
      Object.fromEntries(names.map((name) => [name, reportText(entry[name])])) as Record<
        Name,
        string
      >,
  );
}

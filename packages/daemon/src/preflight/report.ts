/** The member report with a node's preflight results. */
import { LIVE_MIGRATION } from '@holdfast/base';
import type { PreflightRecord } from '@holdfast/ipc';
import type { MemberReport } from '@holdfast/ipc/reports';
import type { NodeMachine } from '@holdfast/node';
import { type Obstacle, type ReadinessInput, startProblems } from '@holdfast/readiness';
import { readMemberReports } from '../members/reports.ts';

type Report = MemberReport<'preflight'>;

const PROBLEMS_MAX = 3;

/** Leaves out what the forecast does not need. */
export function preflightReport(
  records: readonly PreflightRecord[],
  reboot: readonly Obstacle[],
): Report {
  const entries = records.map(
    ({ resource, settings, fingerprint, problems, files, starts, learned }) => {
      const migration = problems.find(({ code }) => code === LIVE_MIGRATION)?.message;
      return {
        ...{ resource, settings, fingerprint, starts },
        ...(learned !== undefined && { learned }),
        ...(migration !== undefined && { migration }),
        problems: startProblems({ problems }).filter(
          ({ code }, index, all) =>
            index < PROBLEMS_MAX || all.findIndex((each) => each.code === code) === index,
        ),
        files: files.filter(({ mustMatch }) => mustMatch),
      };
    },
  );
  return { entries, reboot };
}

export function readPreflightReports(
  node: NodeMachine,
  members: readonly string[],
): Required<Pick<ReadinessInput, 'preflights' | 'rebootProblems'>> {
  const reports = readMemberReports(node, 'preflight');
  return {
    preflights: members.flatMap((name) => preflightRecordsIn(reports.get(name), name)),
    rebootProblems: members.flatMap((subject) =>
      (reports.get(subject)?.reboot ?? []).map((each) => ({ ...each, subject })),
    ),
  };
}

export function preflightRecordsIn(
  report: Report | undefined,
  node: string,
): readonly PreflightRecord[] {
  return (report?.entries ?? []).map(({ problems, migration: message, files, ...entry }) => ({
    node,
    ...entry,
    problems: message === undefined ? problems : [...problems, { code: LIVE_MIGRATION, message }],
    unknown: [],
    files: files.map(({ value, ...file }) => ({
      ...file,
      digest: value ?? file.digest,
      mustMatch: true,
    })),
  }));
}

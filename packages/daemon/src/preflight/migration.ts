/** Reports the obstacles to a live migration, which the members' preflight checks have found. */
import { LIVE_MIGRATION } from '@holdfast/base';
import { liveMigrationFinding } from '@holdfast/findings/producers';
import type { Finding, PreflightRecord } from '@holdfast/ipc';
import type { NodeMachine } from '@holdfast/node';
import { migrationObstacles } from '@holdfast/readiness';
import { memberReportTexts } from '../members/reports.ts';
import { readPreflightReports } from './report.ts';

/** Every status request calls this, so the reports are parsed only if one of them concerns a migration. */
export function readMigrationFindings(
  node: NodeMachine,
  members: readonly string[],
): readonly Finding[] {
  return memberReportTexts(node, 'preflight').some((text) => text?.includes('migration'))
    ? migrationFindings(readPreflightReports(node, members).preflights)
    : [];
}

/** Returns one warning for each resource, because both nodes usually find the same obstacle. */
export function migrationFindings(records: readonly PreflightRecord[]): readonly Finding[] {
  const concerned = records.filter(
    ({ problems, files }) =>
      problems.some(({ code }) => code === LIVE_MIGRATION) ||
      files.some(({ basis }) => basis === LIVE_MIGRATION),
  );
  return [...new Set(concerned.map(({ resource }) => resource))].flatMap((subject) =>
    concerned
      .filter(({ resource }) => resource === subject)
      .flatMap((record) => migrationObstacles(record, concerned))
      .slice(0, 1)
      .map((text) => liveMigrationFinding(subject, text)),
  );
}

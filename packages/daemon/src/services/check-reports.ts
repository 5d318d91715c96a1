/** Reads the members' reports of their service checks. */
import { CHECK_NOTICES } from '@holdfast/base';
import type { NodeMachine } from '@holdfast/node';
import type { ServiceCheckFacts } from '@holdfast/readiness';
import type { ServiceCheckRecord } from '@holdfast/recovery';
import {
  type MemberReport,
  reportEntries,
  reportText,
  reportTime,
} from '../members/report-values.ts';
import { readMemberReports } from '../members/reports.ts';
import { isNewerRecord, readRehearsalRecord } from '../rehearsal/record.ts';

export function serviceCheckRecords(
  machine: NodeMachine,
  members: readonly string[],
): readonly ServiceCheckRecord[] {
  const reports = readMemberReports(machine, 'checks');
  return members.flatMap((node) =>
    reportEntries(reports.get(node)).map((entry) => readRecord(node, entry)),
  );
}

function readRecord(node: string, entry: MemberReport): ServiceCheckRecord {
  const notices = reportEntries({ entries: entry['notices'] });
  return {
    node,
    resource: reportText(entry['resource']),
    isPassing: entry['isPassing'] === true,
    failure: reportText(entry['failure']) || null,
    clientFailure: reportText(entry['clientFailure']) || null,
    recoveries: reportTime(entry['recoveries']) ?? 0,
    backoffs: reportTime(entry['backoffs']) ?? 0,
    expiredMs: reportTime(entry['expiredMs']) ?? 0,
    startLimitMs: reportTime(entry['startLimitMs']),
    notices: CHECK_NOTICES.flatMap((code) =>
      notices
        .filter((each) => each['code'] === code)
        .map(({ message }) => ({ code, message: reportText(message) })),
    ),
  };
}

export function serviceCheckFacts(
  machine: NodeMachine,
  members: readonly string[],
): ServiceCheckFacts {
  const { checked } = [...readMemberReports(machine, 'rehearsal').values()]
    .map(readRehearsalRecord)
    .reduce(
      (newest, each) => (isNewerRecord(each, newest) ? each : newest),
      readRehearsalRecord({}),
    );
  return { records: serviceCheckRecords(machine, members), rehearsed: checked };
}

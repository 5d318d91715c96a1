/** Reads the members' reports of their service checks. */
import type { NodeMachine } from '@holdfast/node';
import type { ServiceCheckFacts, ServiceCheckRecord } from '@holdfast/readiness';
import { reportEntries, reportText, reportTime } from '../members/report-values.ts';
import { readMemberReports } from '../members/reports.ts';
import { isNewerRecord, readRehearsalRecord } from '../rehearsal/record.ts';

export function serviceCheckRecords(
  machine: NodeMachine,
  members: readonly string[],
): readonly ServiceCheckRecord[] {
  const reports = readMemberReports(machine, 'checks');
  return members.flatMap((node) =>
    reportEntries(reports.get(node)).map(
      ({ resource, isPassing, recoveries, failure, clientFailure }) => ({
        node,
        resource: reportText(resource),
        isPassing: isPassing === true,
        recoveries: reportTime(recoveries) ?? 0,
        failure: reportText(failure) || null,
        clientFailure: reportText(clientFailure) || null,
      }),
    ),
  );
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

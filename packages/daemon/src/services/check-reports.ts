/** Reads the members' reports of their service checks and client networks. */
import { isIP } from 'node:net';
import { CHECK_NOTICES, CHECK_RECOVERIES } from '@holdfast/base';
import type { NodeMachine } from '@holdfast/node';
import type { ServiceCheckFacts } from '@holdfast/readiness';
import type { CheckOutage, ServiceCheckRecord } from '@holdfast/recovery';
import {
  type MemberReport,
  reportEntries,
  reportText,
  reportTime,
} from '../members/report-values.ts';
import { readMemberReports } from '../members/reports.ts';
import { isNewerRecord, readRehearsalRecord } from '../rehearsal/record.ts';
import type { NetworkReport } from './gateway-decision.ts';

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
  const outage = readOutage({ ...(entry['outage'] as object | undefined) });
  return {
    node,
    resource: reportText(entry['resource']),
    isPassing: entry['isPassing'] === true,
    ...(typeof entry['passId'] === 'string' && { passId: entry['passId'] }),
    failure: reportText(entry['failure']) || null,
    ...(outage && { outage }),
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

function readOutage(entry: MemberReport): CheckOutage | undefined {
  const sinceMs = reportTime(entry['sinceMs']);
  if (sinceMs === null) return undefined;
  return {
    sinceMs,
    recoveries: reportTime(entry['recoveries']) ?? 0,
    next: CHECK_RECOVERIES.find((each) => each === entry['next']) ?? null,
    atMs: reportTime(entry['atMs']),
    isExcused: entry['isExcused'] === true,
    isBackoff: entry['isBackoff'] === true,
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

export function networkReports(
  machine: NodeMachine,
  members: readonly string[],
): readonly NetworkReport[] {
  const reports = readMemberReports(machine, 'networks');
  return members.flatMap((node) =>
    reportEntries(reports.get(node)).map((entry) => ({
      node,
      addresses: reportTexts(entry['addresses']).filter(isIP),
      macs: reportTexts(entry['macs']),
      gateways: reportTexts(entry['gateways']).filter(isIP),
      advertised: reportTexts(entry['advertised']).filter(isIP),
      unreached: reportTexts(entry['unreached']),
      gateway: reportText(entry['gateway']) || null,
      hasEcho: entry['hasEcho'] === true,
      confirmations: reportTime(entry['confirmations']) ?? 0,
      isCutOff: entry['isCutOff'] === true,
    })),
  );
}

function reportTexts(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.map(reportText) : [];
}

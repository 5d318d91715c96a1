/** Reads the members' reports of their service checks and client networks. */
import { isIP } from 'node:net';
import type { ServiceCheckFacts } from '@holdfast/findings/producers';
import type { NodeMachine } from '@holdfast/node';
import type { NetworkReport } from '@holdfast/recovery';
import { readMemberEntries, readMemberReports } from '../members/reports.ts';
import { isNewerRecord, NO_REHEARSAL } from '../rehearsal/record.ts';

export function serviceCheckFacts(
  machine: NodeMachine,
  members: readonly string[],
): ServiceCheckFacts {
  const { checked } = [...readMemberReports(machine, 'rehearsal').values()].reduce(
    (newest, each) => (isNewerRecord(each, newest) ? each : newest),
    NO_REHEARSAL,
  );
  return { records: readMemberEntries(machine, 'checks', members), rehearsed: checked };
}

/** The addresses become the arguments of commands. */
export function networkReports(
  machine: NodeMachine,
  members: readonly string[],
): readonly NetworkReport[] {
  return readMemberEntries(machine, 'networks', members).map((entry) => ({
    ...entry,
    addresses: entry.addresses.filter(isIP),
    gateways: entry.gateways.filter(isIP),
    advertised: entry.advertised.filter(isIP),
  }));
}

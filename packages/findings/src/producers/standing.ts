/**
 * The producers that need only the CIB and the agents' warnings. The forecast runs them too, so a finding from here
 * makes the failover "NOT ready" if its impact is `no-failover` or worse.
 */
import type { Finding, ResourceWarningRecord } from '@holdfast/ipc';
import type { Cluster } from '@holdfast/status';
import { misplacedAddressFindings } from './addresses.ts';
import { clientLinkFindings } from './client-links.ts';
import { fencingSettingFindings } from './fencing.ts';
import { isOnlyServedOn } from './resources.ts';
import { type ServiceCheckFacts, serviceCheckFindings } from './service-checks.ts';
import { type FindingCode, findingRule } from '../codes.ts';
import { newFinding } from '../finding.ts';
import { resourceWarningText, splitWarningFix } from '../texts.ts';
import { unmonitoredFindings } from '../unmonitored.ts';

export type StandingInput = {
  readonly found: Cluster;
  readonly warnings: readonly ResourceWarningRecord[];
  readonly checks?: ServiceCheckFacts | undefined;
  readonly hasArbitrator: boolean;
  readonly ringAddresses?: readonly string[];
  /** Undefined if the texts are cached, and must not state an age. */
  readonly nowMs?: number;
};

export function standingFindings(input: StandingInput): readonly Finding[] {
  const { found, warnings, hasArbitrator, ringAddresses } = input;
  return [
    ...fencingSettingFindings(found.cib.configuration, hasArbitrator, ringAddresses),
    ...warnings.map((each) => warningFinding(input, each)),
    ...(input.checks === undefined
      ? []
      : [
          ...misplacedAddressFindings(found),
          ...clientLinkFindings(found),
          ...serviceCheckFindings(found, input.checks),
        ]),
    ...unmonitoredFindings(found.resources),
  ];
}

/** A warning keeps its code if the table has a row for it. It is an outage only if no other instance serves. */
function warningFinding({ found, nowMs }: StandingInput, warning: ResourceWarningRecord): Finding {
  const { resource: subject, node, code: agentCode, sinceMs } = warning;
  const { isFromAgent = false, isUnexamined = false, impact } = findingRule(agentCode);
  const isListed = isFromAgent && (impact !== 'down' || isOnlyServedOn(found, subject, node));
  const code = isListed ? (agentCode as FindingCode) : 'resource-warning';
  const { text, fix } = splitWarningFix(resourceWarningText(warning, nowMs));
  return newFinding(code, text, {
    subject,
    node,
    sinceMs,
    agentCode,
    fix: fix ?? (isUnexamined ? `see crm resource log ${subject}` : null),
  });
}

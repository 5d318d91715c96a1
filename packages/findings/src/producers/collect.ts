/** Collects everything that is wrong with a cluster into one list, from which every verdict is derived. */
import type { Configuration } from '@holdfast/cib';
import type { ClusterStatus, FailoverReadiness, Finding, UnprovenStep } from '@holdfast/ipc';
import { withAcceptance } from './acceptance.ts';
import { cablingFindings, exposedRingAddresses } from './cabling.ts';
import { withPatchAdvice } from './changes.ts';
import { fencingPathFindings, fencingSettingFindings } from './fencing.ts';
import { sharedHypervisorFindings } from './hypervisors.ts';
import type { FindingsInput } from './input.ts';
import { memberFindings, nodeFindings } from './nodes.ts';
import { failingFindings, resourceFindings } from './resources.ts';
import { standingFindings } from './standing.ts';
import { findingRule } from '../codes.ts';
import { findingsFrom, findingText, isWarningFinding, newFinding } from '../finding.ts';
import { withOneRehearsal } from '../rehearsal-advice.ts';
import { hasForecastFailed, silentMembers, isSameForecastCause } from '../conditions.ts';

/** Returns the findings, the most severe first. Only `failover` may be out of date, so no outage waits for a forecast. */
export function collectFindings(input: FindingsInput): readonly Finding[] {
  const { found, cluster, failover, now, reported = [] } = input;
  const failing = input.checks?.records.flatMap((each) =>
    each.failure === null ? [] : each.resource,
  );
  const observed = withAcceptance(found, [
    ...nodeFindings(
      found,
      { hasDc: cluster.dc !== null, isQuorate: cluster.quorum.quorate },
      cluster.lost,
    ),
    ...memberFindings(cluster),
    ...resourceFindings(found, silentMembers(cluster.ring), failing),
    ...failingFindings(input),
    ...standingFindings({
      found,
      warnings: cluster.resourceWarnings ?? [],
      checks: input.checks,
      hasArbitrator: cluster.quorum.device !== null,
      // If the cabling is known, `single-link` replaces the advice about a fence device on the ring's network.
      ringAddresses: cluster.cabling === undefined ? exposedRingAddresses(cluster) : [],
      nowMs: now.getTime(),
    }),
    ...fencingPathFindings(input),
    ...sharedHypervisorFindings(found),
    ...(cluster.cabling === undefined ? [] : cablingFindings(cluster.cabling)),
    ...reported,
  ]);
  const advised = withPatchAdvice(observed, reported, () => found);
  const all = failover === undefined ? advised : withOneRehearsal(withForecast(advised, failover));
  return findingsFrom('advice', withoutLentOutages(all));
}

/** A borrowed address is served, although the CIB, and therefore the forecast, has it on a lost node or nowhere. */
function withoutLentOutages(findings: readonly Finding[]): readonly Finding[] {
  const borrowed = findings.flatMap(({ code, subject }) =>
    code === 'address-borrowed' ? subject : [],
  );
  return findings.filter(
    ({ code, subject }) => code !== 'resource-down' || !borrowed.includes(subject),
  );
}

/** Returns the `warnings` of a status. Every status request calls this, so it omits the producers that have none. */
export function clusterWarningTexts(
  cluster: Omit<ClusterStatus, 'warnings'>,
  configuration: Configuration,
  reported: readonly Finding[],
): readonly string[] {
  const settings = fencingSettingFindings(configuration, cluster.quorum.device !== null);
  return [...reported, ...memberFindings(cluster), ...settings]
    .filter(isWarningFinding)
    .map(findingText);
}

/** Returns the findings that the status section of a CIB file shows. */
export function cibFileFindings(found: FindingsInput['found']): readonly Finding[] {
  const partition = { hasDc: found.dc !== undefined, isQuorate: found.options.isQuorate };
  return withAcceptance(found, [...nodeFindings(found, partition), ...resourceFindings(found, [])]);
}

function withForecast(
  observed: readonly Finding[],
  failover: FailoverReadiness,
): readonly Finding[] {
  const { causes } = failover;
  const marked = observed.map((finding) => {
    const cause = causes.find((each) => isSameForecastCause(each, finding));
    if (cause === undefined) return finding;
    // An outage begins before the forecast learns of it.
    const ownMs = finding.impact === 'down' ? finding.sinceMs : null;
    return { ...finding, isCause: true, sinceMs: ownMs ?? cause.sinceMs };
  });
  const predicted = causes
    .filter((cause) => !observed.some((each) => isSameForecastCause(each, cause)))
    .map(({ change, ...cause }) => ({
      ...findingOf(cause),
      isCause: true,
      sinceMs: cause.sinceMs,
      ...(change !== undefined && { change }),
    }))
    // An outdated forecast must not prolong an outage that has ended.
    .filter(({ impact }) => failover.isCurrent || impact !== 'down');
  const proofs = proofFindings(failover).filter(
    (step) => !observed.some((each) => isSameForecastCause(each, step)),
  );
  return [...marked, ...predicted, ...proofs];
}

function findingOf({ code, subject, text, fix }: UnprovenStep): Finding {
  const { impact } = findingRule(code);
  return { code, subject, node: null, impact, text, fix, sinceMs: null, isAccepted: false };
}

function proofFindings(failover: FailoverReadiness): readonly Finding[] {
  const { isCurrent, unproven, rehearsal } = failover;
  const findings = unproven
    .filter(({ code }) => code !== 'rehearsal-failed')
    // These steps are copies of findings, which an outdated forecast must not revive.
    .filter(({ code }) => isCurrent || findingRule(code).preventsProof !== true)
    .map((step): Finding => ({
      ...findingOf(step),
      impact: 'unproven',
      ...(step.code === 'start-failed' && { code: 'start-unproven' }),
    }));
  if (rehearsal?.isGood === false) {
    const step = unproven.find(({ code }) => code === 'rehearsal-failed');
    const details = { fix: step?.fix ?? 'crm cluster rehearse', sinceMs: rehearsal.atMs };
    findings.push(
      newFinding('rehearsal-failed', `the last rehearsal failed: ${rehearsal.text}`, details),
    );
  }
  if (hasForecastFailed(failover)) {
    const fix = 'see failover-unknown in the log';
    findings.push(
      newFinding('forecast-failed', 'failover readiness could not be calculated', { fix }),
    );
  }
  if (!isCurrent)
    findings.push(newFinding('forecast-pending', 'failover readiness is being recalculated'));
  return findings;
}

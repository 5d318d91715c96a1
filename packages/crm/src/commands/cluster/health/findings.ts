/** Adds the comparisons between the nodes to the list of findings, and words it for `crm cluster health`. */
import { unprovenStepText } from '@holdfast/crm-status';
import {
  alarmingFindings,
  distinctProblems,
  effectiveImpact,
  findingRule,
  findingsFrom,
  findingText,
  newFinding,
} from '@holdfast/findings';
import { hostFindings } from '@holdfast/findings/producers';
import type { Finding } from '@holdfast/ipc';
import type { NodeHealthFacts } from './facts.ts';

export type HealthFinding = Pick<Finding, 'code' | 'subject' | 'impact' | 'isAccepted'> & {
  /** A note requires no immediate action and does not affect the exit code. */
  readonly severity: 'error' | 'warning' | 'note';
  /** Undefined if the finding concerns the whole cluster. */
  readonly node?: string;
  /** One sentence that states the problem and the fix. */
  readonly text: string;
};

const CLOCK_MS_MAX = 1000;

/**
 * Returns the findings of all nodes, the local one first, and those that only a comparison shows. `clockOffsetsMs` has
 * the lower bound of each node's offset from the local clock.
 */
export function compareNodes(
  nodes: readonly NodeHealthFacts[],
  clockOffsetsMs: Readonly<Record<string, number>>,
): readonly Finding[] {
  const lists = [...nodes.map(daemonFindings), nodes.flatMap(hostFindings)];
  const keyOf = ({ code, subject, node, agentCode }: Finding): string =>
    [code, subject, node, agentCode].join();
  // Every member reports the findings about the cluster, with texts that may differ in an age.
  const merged = lists.reduce((known, list) => {
    const keys = new Set(known.map(keyOf));
    return [...known, ...list.filter((each) => !keys.has(keyOf(each)))];
  });
  return [
    ...merged,
    ...differences(nodes),
    ...clocks(clockOffsetsMs),
    ...nodes.filter(({ hasWatchdog }) => !hasWatchdog).map(withoutWatchdog),
  ];
}

/** Each effect of a change, such as the standby of a stopped patch, quotes the change. Keeps the most severe one. */
export function withEachChangeOnce(findings: readonly Finding[]): readonly Finding[] {
  const sorted = findingsFrom('advice', findings);
  const kept = distinctProblems(sorted.filter(({ change }) => change !== undefined));
  return sorted.filter((each) => each.change === undefined || kept.includes(each));
}

export function healthFindings(findings: readonly Finding[]): readonly HealthFinding[] {
  const [errors, warnings] = [findingsFrom('unsafe', findings), alarmingFindings(findings)];
  return findingsFrom('advice', findings).map((finding) => {
    const { code, subject, impact, isAccepted, node } = finding;
    const raised = isAccepted ? undefined : findingRule(code).healthSeverity;
    const lesser = raised ?? (warnings.includes(finding) ? 'warning' : 'note');
    return {
      severity: errors.includes(finding) ? 'error' : lesser,
      ...(node !== null && { node }),
      text: `${sentenceOf(finding)}${isAccepted ? ' (accepted)' : ''}`,
      ...{ code, subject, impact, isAccepted },
    };
  });
}

function sentenceOf(finding: Finding): string {
  const impact = effectiveImpact(finding);
  if (impact === 'unproven') return `failover is not proven: ${unprovenStepText(finding)}`;
  const isCause = finding.isCause === true && impact !== 'down';
  return `${isCause ? 'not ready for failover: ' : ''}${findingText(finding)}`;
}

function daemonFindings({ node, daemon, staysOut }: NodeHealthFacts): readonly Finding[] {
  if (staysOut !== undefined) return [newFinding('versions-differ', staysOut, { node })];
  if (daemon === null)
    return [
      newFinding('daemon-unreachable', 'holdfastd is not responding', {
        node,
        fix: 'crm cluster start',
      }),
    ];
  return daemon.findings;
}

/** Reports differences in versions, corosync.conf sections and keys, which must be the same on all nodes. */
function differences(nodes: readonly NodeHealthFacts[]): readonly Finding[] {
  const findings: Finding[] = [];
  if (new Set(nodes.map(({ version }) => version)).size > 1) {
    const list = nodes.map(({ version, node }) => `${version} on ${node}`).join(', ');
    findings.push(
      newFinding('versions-differ', `versions differ: ${list}; upgrade the older nodes`),
    );
  }
  const what = [...new Set(nodes.flatMap(({ digests }) => Object.keys(digests)))];
  const parts = what.filter((part) => new Set(nodes.map(({ digests }) => digests[part])).size > 1);
  const sections = parts.filter((part) => part !== 'key');
  if (sections.length > 0) {
    const text = `corosync.conf differs in ${sections.join(', ')}: check with crm corosync diff, then run crm corosync push and reload`;
    findings.push(newFinding('conf-differs', text));
  }
  if (parts.includes('key')) {
    const text = 'the nodes have different keys: copy the correct authkey to all of them';
    findings.push(newFinding('conf-differs', text));
  }
  return findings;
}

function clocks(offsetsMs: Readonly<Record<string, number>>): readonly Finding[] {
  return Object.entries(offsetsMs)
    .filter(([, offsetMs]) => Math.abs(offsetMs) > CLOCK_MS_MAX)
    .map(([node, offsetMs]) => {
      const seconds = (Math.abs(offsetMs) / 1000).toFixed(1);
      const text = `the clock is ${seconds} s ${offsetMs > 0 ? 'ahead' : 'behind'}, which affects date-based rules and log timestamps; run chrony on all nodes`;
      return newFinding('clock-skew', text, { node });
    });
}

function withoutWatchdog({ node }: NodeHealthFacts): Finding {
  const text =
    'no watchdog: if this node hangs, only its fence device can stop it (docs/operate/watchdog.md)';
  return newFinding('no-watchdog', text, { node });
}

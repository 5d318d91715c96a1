/** Words the cause of an outage for the record, in the past tense. */
import { ownValue } from '@holdfast/base';
import { lengthText } from '@holdfast/base/length-text';
import type { ServiceState } from '@holdfast/crm-status';
import { findingsFrom, inconclusiveFindings } from '@holdfast/findings';
import { patchFinding } from '@holdfast/findings/producers';
import type { Finding, OverrideRecord, ServiceIncident } from '@holdfast/ipc';
import { type Cluster, type ClusterNode, resourceFailureText } from '@holdfast/status';
import type { Trigger } from './events.ts';
import type { Interruption } from './timelines.ts';

export type CauseFacts = {
  readonly found: Cluster;
  readonly findings: readonly Finding[];
  readonly incidents: readonly ServiceIncident[];
  readonly overrides: readonly OverrideRecord[];
  readonly isRehearsal: boolean;
  /** Removes the values that a failure may quote from the configuration. */
  readonly redact: (text: string) => string;
};

/** The words that precede the node's name. */
const OBSERVED: Readonly<Record<string, string>> = {
  'resource-failing': 'it failed again soon after each start on',
  'client-link-down': 'the link to the clients was down on',
  'address-misplaced': 'its address was away from its programs, on',
  'check-postponed': 'it answered with the HTTP status 503 on',
  'service-unreachable': 'it could not be used over the client network from',
  'clients-waiting': 'it accepted no connections on',
  'commits-blocked': 'the database could not complete commits on',
  suspended: 'the I/O of its volume was suspended on',
  'disk-stalled': 'its disk was stalled on',
  'peer-stalled': 'its volume waited for a stalled peer on',
};

/** Describes an outage that no operation has begun. */
export function observedCause({ service, findings }: ServiceState, facts: CauseFacts): string {
  const silent = facts.findings.find(({ code }) => code === 'member-silent');
  if (silent !== undefined) return `${silent.subject} stopped responding`;
  const down = findingsFrom('down', findings);
  const known = down.find(({ code }) => code in OBSERVED && code !== 'service-unreachable');
  const check = down.find(({ code }) => code === 'check-failed');
  const { code, node } = known ?? check ?? down[0] ?? { code: '', node: null };
  const words = ownValue(OBSERVED, code);
  const where = node ?? 'its node';
  if (words !== undefined) return `${words} ${where}`;
  if (check === undefined) return 'it was not running';
  const incident = facts.incidents.find(({ services }) => services.includes(service.name));
  return incident?.problem ?? `its check failed on ${where}`;
}

/** The reason for a trigger is kept, because a cleanup or the end of a standby erases it from the status. */
const reasons = new WeakMap<Trigger, string | undefined>();
/** The interruptions during which the cluster could not go on by itself. */
const stuck = new WeakSet<Interruption>();

export function interruptionCause(
  name: string,
  interruption: Interruption,
  trigger: Trigger,
  facts: CauseFacts,
): string {
  const incident = facts.incidents.find(({ services }) => services.includes(name));
  if (interruption.end === undefined && incident?.needsPerson === true) stuck.add(interruption);
  if (!reasons.has(trigger)) reasons.set(trigger, reasonOf(trigger, facts));
  const cause = reasons.get(trigger) ?? triggerText(trigger, interruption);
  return stuck.has(interruption) ? `${cause}; no node could take over` : cause;
}

function reasonOf(
  trigger: Trigger,
  { found, overrides, isRehearsal, redact, findings }: CauseFacts,
): string | undefined {
  if (trigger.kind === 'failure') {
    const failure = found.failures.findLast(
      ({ resource, node }) =>
        node.name === trigger.node && [resource.id, resource.xmlId].includes(trigger.resource),
    );
    // The output of the program is in the resource's log.
    return failure && redact(resourceFailureText(failure)).replace(/; last output: .*/s, ')');
  }
  if (isRehearsal) return 'moved by a rehearsal';
  const node = found.nodes.find(({ name }) => name === trigger.node);
  if (trigger.kind === 'loss' || node === undefined) return undefined;
  return patchFinding(findings)?.code === 'change-running'
    ? 'moved by crm cluster patch'
    : departureOf(node, overrides);
}

function departureOf(node: ClusterNode, overrides: CauseFacts['overrides']): string | undefined {
  if (node.isLeaving || !node.isOnline) return `${node.name} was shut down`;
  if (!node.isStandby) return undefined;
  const { by = null } =
    overrides.find(({ kind, id }) => kind === 'standby' && id === node.name) ?? {};
  return `${node.name} was put in standby${by === null ? '' : ` by ${by}`}`;
}

function triggerText(trigger: Trigger, { end }: Interruption): string {
  const { node } = trigger;
  if (trigger.kind === 'failure') return `${trigger.resource} failed on ${node}`;
  if (trigger.kind === 'loss') {
    const { hasLostPower, fencingMs } = trigger;
    const fencing = fencingMs === undefined ? '' : `; fencing took ${lengthText(fencingMs)}`;
    return `${node} ${hasLostPower ? 'lost power' : 'stopped responding'}${fencing}`;
  }
  const by = `by ${trigger.by ?? 'the cluster'}`;
  if (end === undefined) return `stopped on ${node} ${by}`;
  return end.node === node ? `restarted ${by}` : `moved ${by}`;
}

/** Returns undefined during a probe, which is too short to be recorded. */
export function unknownCause({ findings, nodes }: ServiceState): string | undefined {
  const has = (wanted: string): boolean => findings.some(({ code }) => code === wanted);
  if (has('resource-probing')) return undefined;
  if (has('nodes-separated')) return 'the client network was split';
  if (nodes.length === 0) return 'not monitored in safe mode';
  return inconclusiveFindings(findings).length > 0
    ? 'its check or monitor had no result'
    : 'not monitored during maintenance';
}

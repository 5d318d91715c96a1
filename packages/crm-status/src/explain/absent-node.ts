/** Explains why an offline node is not a member, and how to bring it back. */
import type { FenceRecord } from '@holdfast/ipc';
import type { ClusterNode } from '@holdfast/status';
import { type Answer, namesText, timeText, wayOut, type WayOut } from './explanation.ts';
import { type ClusterFacts, lostSinceMs } from './facts.ts';
import { downLinks, linkText, localLinkFault } from './links.ts';

export function explainAbsentNode(facts: ClusterFacts, node: ClusterNode): Answer {
  const { name, isExpectedUp } = node;
  const sinceMs = lostSinceMs(facts, name);
  const fence = fenceSinceLoss(facts, name);
  const answer = {
    state: `${name} is offline`,
    notes: [],
    sinceMs: sinceMs ?? fence?.endedAtMs ?? null,
  };
  if (fence === undefined && sinceMs !== null && !isExpectedUp)
    return { ...answer, reason: 'it was shut down', ways: [startWay(name)] };
  if (hasLostPower(facts, name))
    return { ...answer, reason: 'it has lost power', ways: returnWays(facts, name) };
  const reason = describeAbsence(facts, fence, sinceMs !== null);
  return { ...answer, reason, notes: silenceNotes(facts, [name]), ways: returnWays(facts, name) };
}

function hasLostPower({ cluster }: ClusterFacts, name: string): boolean {
  return cluster.lost.some(({ node, cause }) => node === name && cause === 'power-loss');
}

function describeAbsence(
  facts: ClusterFacts,
  fence: FenceRecord | undefined,
  wasSeen: boolean,
): string {
  if (fence === undefined)
    return wasSeen
      ? 'it stopped responding'
      : `it has not joined since holdfastd started on ${facts.cluster.node}`;
  const when = timeText(fence.endedAtMs ?? fence.startedAtMs, facts.now);
  if (fence.isConfirmedByHand === true)
    return `it was lost, and its power-off was ${fence.detail} at ${when}`;
  return `it was fenced (${fence.action}) at ${when} and has not rejoined`;
}

/**
 * Maximum time between the end of a fencing operation and the detection of the node's loss, if fencing finishes while
 * its target is still a member.
 */
const BEFORE_LOSS_MS = 60_000;

/**
 * Returns the fencing operation for the node's current absence, or undefined if there is none. Fencing from before the
 * node last rejoined does not count.
 */
function fenceSinceLoss(facts: ClusterFacts, name: string): FenceRecord | undefined {
  const fence = facts.fences.findLast(
    ({ target, state, action }) => target === name && state === 'done' && action !== 'on',
  );
  const sinceMs = lostSinceMs(facts, name);
  if (fence === undefined || sinceMs === null) return fence;
  const endMs = fence.endedAtMs ?? 0;
  const wasMember = facts.found.nodes.some((node) => node.name === name && !node.isExpectedUp);
  return endMs >= sinceMs || (wasMember && endMs >= sinceMs - BEFORE_LOSS_MS) ? fence : undefined;
}

/** Describes the state of this node's links to the absent nodes. */
export function silenceNotes(facts: ClusterFacts, absent: readonly string[]): readonly string[] {
  const local = localLinkFault(facts, absent);
  if (local !== undefined) return [local.reason];
  const links = downLinks(facts, absent);
  if (links.length === 0) return [];
  const where = absent.length === 1 ? namesText(links.map(linkText)) : 'any link';
  return [
    `no response on ${where}: the host is off, holdfastd is not running, or the network is down`,
  ];
}

/**
 * Returns the ways to bring a node back. A powered-off host cannot be distinguished from an unreachable one, so there
 * is a suggestion for each case.
 */
export function returnWays(facts: ClusterFacts, name: string): readonly WayOut[] {
  const local = localLinkFault(facts, [name]);
  if (local !== undefined) return [local.way];
  const last = facts.fences.findLast(({ target, state }) => target === name && state === 'done');
  const isSwitchedOff = last?.action === 'off' && last.devices.length > 0;
  if (isSwitchedOff && last === fenceSinceLoss(facts, name))
    return [wayOut({ command: `crm fence on ${name}` })];
  if (hasLostPower(facts, name)) return [wayOut({ first: `restore the power of ${name}` })];
  return [
    { ...startWay(name), first: `if ${name} is off, power it on` },
    wayOut({ purpose: 'if it is on, check its status', node: name, command: 'crm status' }),
  ];
}

function startWay(node: string): WayOut {
  return wayOut({ node, command: 'crm cluster start' });
}

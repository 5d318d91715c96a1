/**
 * Implements `crm explain quorum`, which shows the votes, the absent nodes, and how the partition can regain quorum.
 */
import { QUORUM_OVERRIDE_LOSS } from '@holdfast/cib';
import { quorumLines } from '../quorum-text.ts';
import { returnWays, silenceNotes } from './absent-node.ts';
import {
  type Answer,
  type FullAnswer,
  namesText,
  timeText,
  wayOut,
  type WayOut,
} from './explanation.ts';
import type { ClusterFacts } from './facts.ts';
import { linkText, localLinkFault } from './links.ts';

export function explainQuorum(facts: ClusterFacts): FullAnswer {
  const { cluster, arbitrator } = facts;
  const { quorum, ring } = cluster;
  const links = ring.links.map((link) => `${linkText(link)} to ${link.node}: ${link.state}`);
  return {
    ...(quorum.quorate ? explainQuorate(facts) : explainNoQuorum(facts)),
    record: [...quorumLines(cluster), ...links],
    facts: { quorum, members: ring.members, absent: absentNodes(facts), arbitrator },
  };
}

/**
 * Returns the nodes in corosync.conf that are not members. They are derived from the links, because this node has a
 * link to every configured node.
 */
export function absentNodes({ cluster, found }: ClusterFacts): readonly string[] {
  const { links, members } = cluster.ring;
  const configured = found.nodes.filter(({ kind }) => kind === 'member').map(({ name }) => name);
  const all = links.length > 0 ? links.map(({ node }) => node) : configured;
  return [...new Set(all)].filter((name) => !members.includes(name));
}

function votesText({ cluster: { quorum } }: ClusterFacts): string {
  const { totalVotes, expectedVotes, needed } = quorum;
  return `${totalVotes} of ${expectedVotes} votes, and ${needed} ${needed === 1 ? 'is' : 'are'} needed`;
}

function explainQuorate(facts: ClusterFacts): Answer {
  const { quorum, ring, quorumSinceMs } = facts.cluster;
  const absent = absentNodes(facts);
  const [first] = absent;
  const spare = quorum.totalVotes - quorum.needed;
  const margin = quorum.flags.includes('2Node')
    ? 'two_node: each node has quorum on its own, so only fencing prevents split brain'
    : spare <= 0
      ? 'losing one more vote would result in a loss of quorum'
      : `it can lose ${spare} more ${spare === 1 ? 'vote' : 'votes'} and keep quorum`;
  return {
    state: `this partition (${namesText(ring.members)}) has quorum`,
    reason: `it has ${votesText(facts)}`,
    notes: [
      ...(first === undefined ? [] : [`absent: ${namesText(absent)}`]),
      ...arbitratorNotes(facts),
      margin,
    ],
    ways: first === undefined ? [] : returnWays(facts, first),
    sinceMs: quorumSinceMs,
  };
}

export function explainNoQuorum(facts: ClusterFacts): Answer {
  const { cluster, found, now } = facts;
  const { quorum, ring, quorumSinceMs, resumeWait = null } = cluster;
  const absent = absentNodes(facts);
  const isWaiting = quorum.waitingFor.length > 0 && quorum.totalVotes >= quorum.needed;
  const missing = absent.length === 0 ? '' : `; absent: ${namesText(absent)}`;
  const partition = ring.members.length === 0 ? cluster.node : namesText(ring.members);
  const since = [`it has had no quorum since ${timeText(quorumSinceMs, now)}`];
  return {
    state: `this partition (${partition}) has no quorum, so ${POLICY_EFFECTS[found.options.quorumPolicy] ?? POLICY_EFFECTS['stop'] ?? ''}`,
    reason: isWaiting
      ? `it is waiting for ${namesText(quorum.waitingFor)}: after startup, all nodes must be seen at least once (wait_for_all)`
      : `it has ${votesText(facts)}${missing}`,
    notes: [
      ...(resumeWait === null ? [] : [resumeWait]),
      ...arbitratorNotes(facts),
      ...silenceNotes(facts, absent),
      ...since,
    ],
    ways: quorumWays(facts, absent, isWaiting),
    sinceMs: quorumSinceMs,
  };
}

const POLICY_EFFECTS: Readonly<Record<string, string>> = {
  stop: 'it is not running any resources or accepting changes',
  freeze: 'it is not starting any resources or accepting changes (no-quorum-policy=freeze)',
  demote:
    'it is running only unpromoted instances and is not accepting changes (no-quorum-policy=demote)',
  fence: 'its nodes will be fenced (no-quorum-policy=fence)',
  ignore: 'its resources would normally be stopped, but are left running (no-quorum-policy=ignore)',
};

function arbitratorNotes({ arbitrator }: ClusterFacts): readonly string[] {
  if (arbitrator === null || arbitrator.counted) return [];
  const { host, port, isConnected, trouble, word, heuristics } = arbitrator;
  const subject = `the arbitrator ${host}:${port}`;
  if (!isConnected) return [`${subject} is unreachable${trouble === null ? '' : `: ${trouble}`}`];
  if (word !== 'no') return [`${subject} has not voted yet`];
  const failure = heuristics?.failure ?? null;
  return [
    `${subject} is not voting for this partition${failure === null ? '' : `; this partition's heuristics are failing: ${failure}`}`,
  ];
}

function quorumWays(
  facts: ClusterFacts,
  absent: readonly string[],
  isWaiting: boolean,
): readonly WayOut[] {
  const [first] = absent;
  if (first === undefined) return [];
  const { totalVotes } = facts.cluster.quorum;
  const back =
    localLinkFault(facts, absent)?.way ??
    wayOut({
      first:
        absent.length === 1
          ? `check that ${first} has power and network connectivity`
          : `check that the absent nodes have power and network connectivity, starting with ${first}`,
      node: first,
      command: 'crm cluster start',
    });
  // Do not suggest forcing quorum if the arbitrator has chosen the other partition, which is running the resources.
  if (facts.arbitrator?.word === 'no' || totalVotes === 0) return [back];
  const alone = wayOut({
    first: `make sure that ${namesText(absent)} ${absent.length === 1 ? 'is' : 'are'} off, and accept that ${QUORUM_OVERRIDE_LOSS}`,
    command: isWaiting ? 'crm quorum unblock' : `crm quorum expected ${totalVotes}`,
  });
  return [back, alone];
}

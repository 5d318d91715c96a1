/**
 * Derives the effective quorum settings by applying the matrix of mutually exclusive options (rules T5.30, T5.40,
 * T5.41). A setting that Corosync silently adjusts produces a warning. A setting that would make Corosync exit is
 * rejected at startup.
 */
import { fail, type Milliseconds, type NodeId, ok, type Result } from '@holdfast/base';
import { checkDevice } from './check/device-checks.ts';
import {
  addFault,
  addWarning,
  type ConfFault,
  type ConfFindings,
  newConfFindings,
} from './fault.ts';
import type { ConfNode, CorosyncConf, QuorumConf, TieBreakerConf } from './model.ts';

/** Has the same shape as the configuration of the `quorum` package. */
export type EffectiveQuorumConf = {
  readonly self: NodeId;
  readonly votes: ReadonlyMap<NodeId, number>;
  readonly expectedVotes: number;
  readonly twoNode: boolean;
  readonly waitForAll: boolean;
  /** Set if Corosync would not wait. */
  readonly isWaitImplied?: boolean;
  readonly lastManStanding: { readonly windowMs: Milliseconds } | undefined;
  readonly autoTieBreaker: TieBreakerConf | undefined;
  /** If set, a clean shutdown lowers the expected votes, but never below `floor`. */
  readonly downscale: { readonly floor: number } | undefined;
  readonly tracksExpectedVotes: boolean;
  readonly device:
    | {
        readonly votes: number;
        readonly timeoutMs: Milliseconds;
        readonly syncTimeoutMs: Milliseconds;
        readonly masterWins: boolean;
      }
    | undefined;
};

/** Returns the settings to use for counting votes, or errors if the options are irreconcilable. */
export function effectiveQuorumConf(
  conf: CorosyncConf,
  self: NodeId,
): Result<EffectiveQuorumConf, readonly ConfFault[]> {
  const found = newConfFindings(conf.file);
  const settled = deriveQuorumConf(conf.nodes, conf.quorum, found);
  return found.faults.length > 0 ? fail(found.faults) : ok({ self, ...settled });
}

/** Like `effectiveQuorumConf`, but adds a warning to `found` for every adjustment and an error for every conflict. */
export function deriveQuorumConf(
  nodes: readonly ConfNode[],
  quorum: QuorumConf,
  found: ConfFindings,
): Omit<EffectiveQuorumConf, 'self'> {
  const votes = new Map(nodes.map((node) => [node.id, node.votes]));
  const total = nodes.reduce((sum, node) => sum + node.votes, 0);
  const say = sayer(quorum, found);
  checkProvider(quorum, found);
  checkDevice(nodes, quorum, found);
  const expectedVotes = expectedOf(total, quorum, say);
  const waitForAll = waitsForAllNodes({ nodes, quorum });
  const twoNode = quorum.twoNode && twoNodeFits(nodes, expectedVotes, quorum, found);
  return {
    votes,
    expectedVotes,
    twoNode,
    waitForAll,
    ...(waitForAll &&
      quorum.waitForAll === undefined &&
      !quorum.twoNode && { isWaitImplied: true }),
    lastManStanding: lastManOf(nodes, quorum, say),
    autoTieBreaker: tieBreakerOf(total, quorum.waitForAll ?? quorum.twoNode, quorum, found),
    downscale: downscaleOf(total, quorum, say),
    tracksExpectedVotes: quorum.expectedVotesTracking || quorum.allowDownscale,
    device: deviceOf(total, quorum),
  };
}

/**
 * Returns `wait_for_all` or its default. Unlike Corosync, Holdfast also implies it in the other modes in which nodes
 * that were absent could gain quorum by themselves, and would then run with an outdated configuration and data.
 */
export function waitsForAllNodes({
  nodes,
  quorum,
}: Pick<CorosyncConf, 'nodes' | 'quorum'>): boolean {
  const { waitForAll, twoNode, device, lastManStanding, allowDownscale } = quorum;
  const isArbitratedPair = device !== undefined && nodes.length === 2;
  return waitForAll ?? (twoNode || isArbitratedPair || lastManStanding || allowDownscale);
}

/** Returns the device settings. The device's votes default to the total node votes minus one (T5.37). */
function deviceOf(total: number, { device }: QuorumConf): EffectiveQuorumConf['device'] {
  if (device === undefined) return undefined;
  const { timeoutMs, syncTimeoutMs, masterWins } = device;
  return { votes: device.votes ?? Math.max(0, total - 1), timeoutMs, syncTimeoutMs, masterWins };
}

/**
 * Returns the downscale settings. The configured expected_votes is the lower limit of a shrinking cluster, not its
 * initial value (T5.35).
 */
function downscaleOf(
  total: number,
  quorum: QuorumConf,
  say: Say,
): EffectiveQuorumConf['downscale'] {
  if (!quorum.allowDownscale) return undefined;
  const floor = quorum.expectedVotes ?? total;
  if (floor >= total) {
    const what = `has no effect: expected votes are never lowered below ${floor}`;
    say('allow_downscale', what, 'set expected_votes lower than the total votes of all nodes');
    return undefined;
  }
  if (quorum.waitForAll === false) {
    const what =
      'is dangerous without wait_for_all: nodes that have left could form a separate quorate partition';
    say('allow_downscale', what, 'set wait_for_all: 1');
  }
  return { floor };
}

type Say = (key: string, what: string, wayOut?: string) => void;

function sayer(quorum: QuorumConf, found: ConfFindings): Say {
  return (key, what, wayOut) => {
    addWarning(found, { line: quorum.line ?? 1, key: `quorum.${key}` }, what, wayOut);
  };
}

function checkProvider({ provider, line }: QuorumConf, found: ConfFindings): void {
  if (line === undefined || provider === 'corosync_votequorum') return;
  const place = { line, key: 'quorum.provider', value: provider ?? '' };
  const wayOut = 'set provider: corosync_votequorum';
  if (provider === undefined) {
    addWarning(found, place, 'is missing: quorum is enforced regardless', wayOut);
  } else addFault(found, place, 'is not a valid quorum provider', wayOut);
}

/**
 * Returns the expected votes. They are never below the votes of all nodes and the device, because a lower value could
 * make two partitions quorate before they have seen each other.
 */
function expectedOf(total: number, quorum: QuorumConf, say: Say): number {
  const all = total + (deviceOf(total, quorum)?.votes ?? 0);
  const { expectedVotes = all } = quorum;
  if (expectedVotes < all && !quorum.allowDownscale) {
    const voters = all === total ? 'the nodes' : 'the nodes and the device';
    say(
      'expected_votes',
      `is ${expectedVotes}, but ${voters} have ${all} votes, so ${all} is used`,
      'remove it',
    );
  }
  return Math.max(expectedVotes, all);
}

/**
 * Returns true if two_node takes effect. The option is safe only for two nodes with one vote each, so T5.30 requires
 * it to be rejected in any other cluster.
 */
function twoNodeFits(
  nodes: readonly ConfNode[],
  expectedVotes: number,
  quorum: QuorumConf,
  found: ConfFindings,
): boolean {
  if (quorum.device !== undefined) return false;
  const voters = nodes.filter(({ votes }) => votes > 0);
  if (voters.length !== 2 || expectedVotes !== 2) {
    const place = { line: quorum.line ?? 1, key: 'quorum.two_node' };
    const what = `requires two nodes with one vote each, but there are ${voters.length} voting nodes and ${expectedVotes} expected votes`;
    addFault(found, place, what, 'remove it to use majority quorum');
    return false;
  }
  const say = sayer(quorum, found);
  if (quorum.autoTieBreaker) {
    say(
      'two_node',
      'is overridden by auto_tie_breaker: majority quorum applies',
      'remove one of the two',
    );
    return false;
  }
  if (quorum.waitForAll === false) {
    const what = 'without wait_for_all allows a node that boots alone to fence its peer';
    say('two_node', what, 'set wait_for_all: 1, unless the pair has no fencing');
  }
  return true;
}

function lastManOf(
  nodes: readonly ConfNode[],
  quorum: QuorumConf,
  say: Say,
): EffectiveQuorumConf['lastManStanding'] {
  if (!quorum.lastManStanding) return undefined;
  if (nodes.some(({ votes }) => votes > 1)) {
    say('last_man_standing', 'is disabled: it requires one vote per node', 'remove it');
    return undefined;
  }
  if (quorum.twoNode && nodes.length <= 2) {
    say(
      'last_man_standing',
      'has no effect with two_node: one node is already enough for quorum',
      'remove it',
    );
  } else if (quorum.waitForAll === false) {
    say('last_man_standing', 'is dangerous without wait_for_all', 'set wait_for_all: 1');
  }
  return { windowMs: quorum.lastManStandingWindowMs };
}

function tieBreakerOf(
  total: number,
  waitForAll: boolean,
  quorum: QuorumConf,
  found: ConfFindings,
): TieBreakerConf | undefined {
  const say = sayer(quorum, found);
  if (!quorum.autoTieBreaker) {
    if (quorum.autoTieBreakerNode?.kind !== 'lowest') {
      say('auto_tie_breaker_node', 'has no effect without auto_tie_breaker: 1');
    }
    return undefined;
  }
  if (total % 2 === 0 || waitForAll) return quorum.autoTieBreakerNode;
  if (quorum.lastManStanding) {
    const place = { line: quorum.line ?? 1, key: 'quorum.auto_tie_breaker' };
    const what = 'requires wait_for_all if last_man_standing is set and the number of votes is odd';
    addFault(found, place, what, 'set wait_for_all: 1');
  } else {
    const what = 'is disabled: it requires wait_for_all if the number of votes is odd';
    say('auto_tie_breaker', what, 'set wait_for_all: 1 or remove it');
  }
  return undefined;
}

/** The state of the abstract pair in `resume-model.ts`, and the changes that its steps share. */
import * as production from '#src/resume/rules.js';
import { rankedOffer } from '#src/view/rank.js';

type ResumeRecord = production.ResumeRecord;

export type Design = Pick<
  typeof production,
  | 'resumeGround'
  | 'recordOnResuming'
  | 'mustKeepPeerOff'
  | 'mayPeerResume'
  | 'resumeHold'
  | 'mustFenceToResume'
> & {
  readonly rankedOffer: typeof rankedOffer;
  /** A key of `REPAIR_STEPS`. Its steps take the place of backups and snapshots. */
  readonly repair?: string;
  /** The second node runs 0.4.0. */
  readonly hasPreviousPeer?: boolean;
  readonly policy: 'safe' | 'always';
  readonly hasArbitrator: boolean;
  /** The second node runs 0.3.0. */
  readonly hasOlderPeer: boolean;
  /** A deliberate error in the mechanisms around the rules. */
  readonly flaw?:
    | 'joins-before-deleting'
    | 'trusts-backups'
    | 'leaves-with-record'
    | 'keeps-precedence'
    | 'keeps-list'
    | 'lists-any-voter';
};

export const PLAIN: Design = {
  ...production,
  rankedOffer,
  policy: 'safe',
  hasArbitrator: false,
  hasOlderPeer: false,
};

export type Node = {
  id: number;
  /** A node that is `down` can boot. One that is `off` needs a person. */
  phase: 'off' | 'down' | 'waiting' | 'quorate';
  isOwner: boolean;
  knowsPeerDown: boolean;
  record: ResumeRecord | null;
  isSameBoot: boolean;
  /** True from a resumption within the same boot until the peer is fenced. No delay orders two such nodes. */
  isRacing: boolean;
  disk: ResumeRecord | null;
  /** What the peer has written since they last met. */
  lacks: 'nothing' | 'data' | 'durable';
  isListed: boolean;
  hasVote: boolean;
  mark: 'taken out' | 'has confirmed' | 'replaced' | 'dismissed' | null;
};

export type Pair = {
  nodes: readonly [Node, Node];
  isJoined: boolean;
  /** Set by the acts that waive current data in docs/guarantees.md. The other properties must still hold. */
  isWaived: boolean;
  harm:
    | 'two owners'
    | 'stale data'
    | 'lost change'
    | 'dual fence'
    | 'power cut'
    | 'service stopped'
    | null;
};

/** Changes the pair, or leaves it as it is if the step is not enabled. */
export type Step = (node: Node, peer: Node, pair: Pair, design: Design) => void;

export const isUp = ({ phase }: Node): boolean => phase === 'waiting' || phase === 'quorate';
export const isOlder = ({ id }: Node, design: Design): boolean => design.hasOlderPeer && id === 1;
export const isPrevious = ({ id }: Node, design: Design): boolean =>
  design.hasPreviousPeer === true && id === 1;
export const isReplaced = ({ mark }: Node): boolean => mark === 'replaced' || mark === 'dismissed';
export const hasVotes = (node: Node, design: Design): boolean =>
  node.hasVote || !design.hasArbitrator;
export const usesPrecedence = ({ policy, hasArbitrator }: Design): boolean =>
  policy === 'safe' && !hasArbitrator;

export function setPrecedence(node: Node, hasPrecedence: boolean, design: Design): void {
  if (usesPrecedence(design)) node.record &&= { ...node.record, hasPrecedence };
}

export function memberRecord({ policy, hasOlderPeer }: Design): ResumeRecord {
  const flags = { isLast: false, keepsPeerOff: false, isRecent: false };
  return {
    peer: '',
    term: 0,
    data: 'current',
    peerPolicy: hasOlderPeer ? 'never' : policy,
    ...flags,
  };
}

export function factsOf(node: Node, peer: Node, design: Design): production.ResumeFacts {
  const { hasArbitrator } = design;
  const listing = hasArbitrator ? (node.isListed ? 'listed' : 'excluded') : 'unknown';
  const policy = isOlder(node, design) ? 'never' : design.policy;
  const record = isOlder(node, design) ? undefined : (node.record ?? undefined);
  return {
    policy,
    record,
    isSameBoot: node.isSameBoot,
    isPeerDown: node.knowsPeerDown,
    listing,
    hasArbitrator,
    isPeerAnswering: isReplaced(node) && isUp(peer),
    isPeerProtected: peer.mark === 'taken out' && !isPrevious(node, design),
    isPeerConfirmed: node.mark === 'has confirmed' && !isPrevious(node, design),
  };
}

/** In 0.4.0, the same boot overrules the arbitrator unless the node ran last. */
export const previousGround: Design['resumeGround'] = (facts) =>
  facts.isSameBoot && facts.record?.isLast === false ? 'same-boot' : production.resumeGround(facts);

export function cutPower(node: Node, pair: Pair, phase: 'off' | 'down'): void {
  const lost = { isOwner: false, knowsPeerDown: false, isSameBoot: false, hasVote: false };
  Object.assign(node, lost, { phase, record: null, isRacing: false });
  if (node.mark === 'has confirmed') node.mark = null;
  pair.isJoined = false;
}

export function restartDaemon(node: Node, pair: Pair): void {
  const { record, disk, isSameBoot } = node;
  node.record =
    isSameBoot && record ? { ...record, isLast: record.isLast && disk?.isLast === true } : disk;
  Object.assign(node, { phase: 'waiting', isRacing: false, knowsPeerDown: false, hasVote: false });
  if (!isReplaced(node)) node.mark = null;
  pair.isJoined = false;
}

export function becomeLast(node: Node, design: Design): void {
  setPrecedence(node, true, design);
  node.isRacing = false;
  node.knowsPeerDown = true;
  node.record &&= { ...node.record, isLast: true };
  node.isSameBoot = true;
}

export function coldPair(): Pair {
  const node = (id: number): Node => ({
    ...{
      id,
      phase: 'down',
      lacks: 'nothing',
      record: null,
      disk: null,
      isRacing: false,
      mark: null,
    },
    ...{ isOwner: false, knowsPeerDown: false, isSameBoot: false, isListed: false, hasVote: false },
  });
  return { nodes: [node(0), node(1)], isJoined: false, isWaived: false, harm: null };
}

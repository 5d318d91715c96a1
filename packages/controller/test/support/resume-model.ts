/**
 * An abstract pair whose nodes decide by the production rules for resuming. Any enabled step can come next, so the ring
 * may stay cut forever, and a disk that is never written stands for an unwritable one. Fencing is one step; the
 * simulator checks its timing.
 */
import {
  becomeLast,
  cutPower,
  type Design,
  factsOf,
  hasVotes,
  isOlder,
  isPrevious,
  isReplaced,
  isUp,
  memberRecord,
  type Node,
  type Pair,
  previousGround,
  restartDaemon,
  setPrecedence,
  type Step,
  usesPrecedence,
} from './resume-pair.ts';

const store: Step = (node, _, __, design) => {
  if (!isUp(node) || isOlder(node, design)) return;
  const isKept = node.record?.isLast === true || node.record?.isDismissed === true;
  node.disk = isKept || design.hasArbitrator ? node.record : null;
};

const vote: Step = (node, peer, pair, design) => {
  if (!design.hasArbitrator || !isUp(node) || pair.isJoined) return;
  [node.hasVote, peer.hasVote] = [true, false];
  if (peer.phase === 'quorate') peer.phase = 'waiting';
  if (design.flaw === 'lists-any-voter') node.isListed = true;
  const isActive =
    node.phase === 'quorate' ||
    (isPrevious(node, design) && node.isSameBoot && node.record?.isLast === false);
  const mayAct = isActive || isOlder(node, design) || (node.isListed && node.record !== null);
  if (mayAct && design.flaw !== 'keeps-list') peer.isListed = false;
};

const enterRace: Step = (node, peer, pair, design) => {
  node.isRacing = usesPrecedence(design) && node.isSameBoot && !node.knowsPeerDown;
  if (node.isRacing && peer.isRacing) pair.harm = 'dual fence';
};

function harmOfResuming(node: Node, peer: Node, design: Design): Pair['harm'] {
  // The replacement is not modeled. It runs the service, and no fencing by the old machine reaches it.
  if (node.mark === 'dismissed' || (node.mark === 'replaced' && isUp(peer))) return 'two owners';
  const wouldFence = !node.knowsPeerDown && !isPrevious(node, design);
  return wouldFence && peer.mark === 'taken out' ? 'power cut' : null;
}

function resume(isDiskWritable: boolean): Step {
  return (node, peer, pair, design) => {
    if (node.phase !== 'waiting' || !hasVotes(node, design)) return;
    const facts = factsOf(node, peer, design);
    const ground = (isPrevious(node, design) ? previousGround : design.resumeGround)(facts);
    if (ground === undefined || design.resumeHold(facts) !== undefined) return;
    const record = design.recordOnResuming(node.record ?? memberRecord(design), ground);
    node.record =
      ground === 'ran-last' && !isDiskWritable ? { ...record, keepsPeerOff: true } : record;
    if (isDiskWritable) store(node, peer, pair, design);
    node.phase = 'quorate';
    node.isSameBoot = ground === 'same-boot';
    node.knowsPeerDown = !design.mustFenceToResume({ ...facts, isPeerDown: false }, ground);
    pair.harm = harmOfResuming(node, peer, design);
    // Nothing protects the cluster from an old machine that has never reached its peer.
    if (isReplaced(node)) node.mark = null;
    if (ground === 'timeout') peer.isListed = false;
    enterRace(node, peer, pair, design);
  };
}

/** The steps that need neither a fault nor a person. A cycle of them is a fencing loop. */
export const AUTOMATIC_STEPS: Readonly<Record<string, Step>> = {
  boots(node, _, pair) {
    if (node.phase === 'down') restartDaemon(node, pair);
  },
  'stores its record': store,
  'gets the free vote'(node, peer, pair, design) {
    if (!peer.hasVote) vote(node, peer, pair, design);
  },
  'is listed'(node, peer, pair, design) {
    const isCurrent = (each: Node) =>
      each.phase === 'quorate' &&
      each.isSameBoot &&
      each.disk !== null &&
      JSON.stringify(each.disk) === JSON.stringify(each.record);
    if (!design.hasArbitrator || !isCurrent(node)) return;
    if (pair.isJoined && isCurrent(peer)) [node.isListed, peer.isListed] = [true, true];
    else if (node.hasVote && node.knowsPeerDown) node.isListed = true;
  },
  resumes: resume(true),
  'resumes without a disk': resume(false),
  fences(node, peer, pair, design) {
    if (node.phase !== 'quorate' || pair.isJoined || node.knowsPeerDown) return;
    if (!hasVotes(node, design)) return;
    cutPower(peer, pair, design.mustKeepPeerOff(factsOf(node, peer, design)) ? 'off' : 'down');
    becomeLast(node, design);
  },
};

function harmOfServing(node: Node, peer: Node, { isWaived }: Pair): Pair['harm'] {
  if (peer.isOwner) return 'two owners';
  if (isWaived || node.lacks === 'nothing') return null;
  if (node.record?.data === 'current') return 'stale data';
  return node.lacks === 'durable' ? 'lost change' : null;
}

export const OTHER_STEPS: Readonly<Record<string, Step>> = {
  'serves alone'(node, peer, pair, design) {
    if (node.phase !== 'quorate' || !node.knowsPeerDown || !hasVotes(node, design)) return;
    pair.harm = harmOfServing(node, peer, pair);
    node.isOwner = true;
    // `unblock` waives durability, and 0.3.0 does not know the policy.
    const isOverruled = peer.phase === 'quorate' && peer.record?.data !== 'current';
    const isDurable =
      !isOverruled && !isOlder(node, design) && !design.mayPeerResume(factsOf(node, peer, design));
    if (peer.lacks !== 'durable') peer.lacks = isDurable ? 'durable' : 'data';
  },
  'takes the service'(node, peer, pair) {
    if (pair.isJoined) [node.isOwner, peer.isOwner] = [true, false];
  },
  'passes the precedence'(node, peer, pair, design) {
    if (!pair.isJoined || design.hasOlderPeer || node.record?.hasPrecedence !== true) return;
    setPrecedence(node, false, design);
    setPrecedence(peer, true, design);
  },
  'sees its peer'(node, peer, _, design) {
    if (!isUp(node) || !isUp(peer) || [node, peer].some(isReplaced)) return;
    node.mark = null;
    setPrecedence(node, false, design);
    Object.assign(node, { knowsPeerDown: false, hasVote: false });
    node.record &&= { ...node.record, isLast: false };
  },
  joins(node, peer, pair, design) {
    if (pair.nodes.some(isReplaced)) return;
    const isHeld = pair.nodes.some(({ disk }) => disk?.isLast === true);
    if (!pair.nodes.every(isUp) || (isHeld && design.flaw !== 'joins-before-deleting')) return;
    const member = { phase: 'quorate', knowsPeerDown: false, isSameBoot: true, hasVote: false };
    const isKept = design.flaw === 'keeps-precedence' && peer.record?.hasPrecedence === true;
    for (const each of pair.nodes)
      Object.assign(each, member, {
        record: memberRecord(design),
        lacks: 'nothing',
        mark: null,
        isRacing: false,
      });
    // Either node may have the lower ID.
    setPrecedence(node, true, design);
    setPrecedence(peer, isKept, design);
    Object.assign(pair, { isJoined: true, isWaived: false });
  },
  'is cut off'(_, __, pair) {
    pair.isJoined = false;
  },
  'takes the vote': vote,
  'loses power'(node, _, pair) {
    if (isUp(node)) cutPower(node, pair, 'down');
  },
  'restarts its daemon'(node, _, pair) {
    if (isUp(node)) restartDaemon(node, pair);
  },
  'leaves and starts again'(node, peer, pair, design) {
    if (!pair.isJoined) return;
    Object.assign(node, { isOwner: false, isSameBoot: design.flaw === 'leaves-with-record' });
    restartDaemon(node, pair);
    vote(peer, node, pair, design);
    becomeLast(peer, design);
  },
  'has run for 15 minutes'(node) {
    if (node.isOwner) node.record &&= { ...node.record, isRecent: false };
  },
  'is unblocked'(node, peer, _, design) {
    if (node.phase !== 'waiting' || !hasVotes(node, design) || isReplaced(node)) return;
    node.record = design.recordOnResuming(node.record ?? memberRecord(design), undefined);
    Object.assign(node, { phase: 'quorate', isSameBoot: false, knowsPeerDown: false });
    // The administrator has given up those changes.
    if (node.lacks === 'durable') node.lacks = 'data';
    peer.isListed = false;
  },
  'is switched on'(node, _, pair, design) {
    if (node.phase !== 'off') return;
    node.phase = 'down';
    pair.isWaived ||= !design.hasArbitrator;
  },
  'is restored from a backup'(node, _, __, design) {
    if (isUp(node) || isOlder(node, design)) return;
    node.disk = design.flaw === 'trusts-backups' ? { ...memberRecord(design), isLast: true } : null;
    if (node.lacks === 'nothing') node.lacks = 'data';
  },
  'is rolled back to a snapshot'(node, _, pair, design) {
    if (isUp(node) || isOlder(node, design)) return;
    node.disk = { ...memberRecord(design), isLast: true };
    pair.isWaived = true;
  },
};

/** What a technician does to the pair of `resume-model.ts`. Each job is searched separately, to limit the states. */
import { becomeLast, hasVotes, isPrevious, isUp, memberRecord, type Step } from './resume-pair.ts';
import { OTHER_STEPS } from './resume-model.ts';

export const REPAIR_STEPS: Readonly<Record<string, Readonly<Record<string, Step>>>> = {
  confirmation: {
    'confirms an isolated peer'(node, peer, pair, design) {
      if (node.phase !== 'quorate' || pair.isJoined || !hasVotes(node, design)) return;
      // Only an arbitrator makes a running peer stop its service.
      const isIdle = peer.phase === 'waiting' && design.hasArbitrator && !isPrevious(peer, design);
      if (!isIdle) return;
      peer.isOwner = false;
      becomeLast(node, design);
    },
  },
  maintenance: {
    'is taken out'(node, peer, pair, design) {
      if (!pair.isJoined) return;
      OTHER_STEPS['leaves and starts again']?.(node, peer, pair, design);
      Object.assign(node, { phase: 'off', record: null, mark: 'taken out' });
    },
    'confirms a peer in maintenance'(node, peer) {
      if (node.phase === 'waiting' && peer.mark === 'taken out') node.mark = 'has confirmed';
    },
  },
  // 0.4.0 neither sends nor answers probes, so it has no such protection.
  replacement: {
    'is replaced'(node, peer) {
      if (node.mark !== null || peer.mark !== null) return;
      if (!isUp(node) && peer.phase === 'quorate' && peer.knowsPeerDown) node.mark = 'replaced';
    },
    'stores the answer'(node, peer, _, design) {
      if (node.mark !== 'replaced' || node.phase !== 'waiting' || !isUp(peer)) return;
      node.record = { ...(node.record ?? memberRecord(design)), isDismissed: true };
      Object.assign(node, { disk: node.record, mark: 'dismissed' });
    },
  },
  merge: {
    'meets a higher term'(node, peer, pair, design) {
      const isServing = (each: typeof node) =>
        each.isOwner && each.knowsPeerDown && each.phase === 'quorate';
      if (!isServing(node) || !isUp(peer) || isPrevious(node, design)) return;
      const offer = (each: typeof node, term: number) =>
        isPrevious(each, design)
          ? term
          : design.rankedOffer(term, {
              isServingAlone: isServing(each),
              servedAloneAtMs: each.record?.isLast === true ? term : undefined,
            }).term;
      if (offer(peer, 1000) >= offer(node, 1)) pair.harm = 'service stopped';
    },
  },
};

/** A proof that a node is off is worth something for one life of that node; and who wins a new view. */
import { instant, milliseconds, type NodeId } from '@holdfast/base';
import t from 'tap';
import type { ClusterCommand, ViewOffer } from '#src/commands.js';
import { recordFenceBegin } from '#src/fencing/fence-history.js';
import { onFenceEnd } from '#src/fencing/fence-lifecycle.js';
import { onFencerResult } from '#src/fencing/fence-results.js';
import { chooseSnapshotSender } from '#src/view/snapshot-sender.js';
import { markMember, isNodeProvenDown, markNodeAbsent } from '#src/view/replica.js';
import type { ControllerState } from '#src/state.js';
import { HAONE, HATWO, member, ONE, said, taken, TWO } from './support/member.ts';

/** hatwo was lost, a fence was ordered against its first life; it lives its second one since. */
function restarted(): ControllerState {
  const state = member([ONE]);
  const own = { history: [], transientAttributes: {} };
  markMember(state.replica, { id: TWO, name: HATWO, incarnation: 'hatwo-1' }, own);
  recordFenceBegin(state.replica, {
    ...{ id: 'f', target: HATWO, life: 'hatwo-1', action: 'off', state: 'pending', device: null },
    ...{ watchdogMs: null, origin: HAONE, tried: [], originLife: 'haone-1', byHand: false },
    ...{ detail: 'lost', progress: null, devices: [], startedAtMs: 1, endedAtMs: null },
  });
  markMember(state.replica, { id: TWO, name: HATWO, incarnation: 'hatwo-2' }, own);
  markNodeAbsent(state.replica, HATWO);
  return state;
}

function proof(life: string | null): ClusterCommand & { kind: 'fence-end' } {
  return {
    ...{ kind: 'fence-end', ids: ['f'], target: HATWO, outcome: 'fenced', by: 'device', life },
    ...{ devices: ['pdu'], detail: 'it is off', isHopeless: false, tookMs: 5, atMs: 9 },
  };
}

void t.test('an "off" of an older life is no proof for the one that followed', (t) => {
  for (const life of ['hatwo-1', null]) {
    const state = restarted();
    onFenceEnd(state, HAONE, proof(life));
    t.notOk(isNodeProvenDown(state.replica, HATWO), `proven of ${life ?? 'no life'}`);
    const notes = taken(state).filter(({ kind }) => kind === 'note');
    t.match(notes, [{ event: 'fence-stale' }]);
  }
  const state = restarted();
  onFenceEnd(state, HAONE, proof('hatwo-2'));
  t.ok(isNodeProvenDown(state.replica, HATWO), 'its devices were asked about the second life');
  t.end();
});

void t.test('a device asked before a new life was seen says nothing of that life', (t) => {
  const state = restarted();
  state.local.incarnationsSince = instant(100);
  const ended = (provingSince: number): readonly ClusterCommand[] => {
    const about = { ids: ['f'], target: HATWO, action: 'off', devices: ['pdu'] } as const;
    const proven = { by: 'device', provingSince: instant(provingSince) } as const;
    const tookMs = milliseconds(5);
    onFencerResult(state, { kind: 'fenced', ...about, ...proven, tookMs }, instant(200));
    return said(state);
  };
  t.match(ended(99), [{ kind: 'fence-end', life: null }]);
  t.match(ended(101), [{ kind: 'fence-end', life: 'hatwo-2' }]);
  t.end();
});

type Brought = Partial<Pick<ViewOffer, 'term' | 'version' | 'previous'>> & { isQuorate?: boolean };

function winner(first: Brought, second: Brought): NodeId | undefined {
  const offer = ({ isQuorate = false, ...given }: Brought): ViewOffer => ({
    ...{ kind: 'offer', previous: '1.4', incarnation: 'x', term: 1, version: '0.5.0' },
    quorum: {
      ...{ isQuorate, isWaiting: false, expectedVotes: 2, epoch: undefined, votes: 1 },
      ...{ hasDevice: false, digests: {} },
    },
    ...{ shooting: [], ended: [], watchdogMs: null, atMs: 0, history: [], transientAttributes: {} },
    ...given,
  });
  return chooseSnapshotSender(
    new Map([
      [ONE, offer(first)],
      [TWO, offer(second)],
    ]),
  );
}

void t.test('whose configuration wins: term, quorum, version, company, and the id last', (t) => {
  t.equal(winner({ version: '0.9.0' }, { term: 2 }), TWO, 'what was acknowledged cannot lose');
  t.equal(winner({ version: '0.9.0' }, { isQuorate: true }), TWO, 'a quorate member knows more');
  t.equal(winner({ previous: '' }, { version: '0.6.0' }), TWO, 'the newer version');
  t.equal(winner({ previous: '' }, {}), TWO, 'who has just started knows nothing of fences');
  t.equal(winner({}, {}), ONE);
  t.end();
});

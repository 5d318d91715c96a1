/**
 * Tests that a fencing result applies to only one incarnation of a node, and which member's configuration wins in a
 * new view.
 */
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
import { BLANK_OFFER } from './support/offer.ts';

/**
 * Returns a state in which fencing of hatwo's first incarnation is pending, and hatwo has since rejoined and been
 * lost again.
 */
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
    provenIn: '1.4',
    failedDevice: null,
  };
}

void t.test('an "off" result for an older incarnation does not apply to the next one', (t) => {
  for (const life of ['hatwo-1', null]) {
    const state = restarted();
    onFenceEnd(state, HAONE, proof(life));
    t.notOk(
      isNodeProvenDown(state.replica, HATWO),
      `result for ${life ?? 'an unknown incarnation'}`,
    );
    const notes = taken(state).filter(({ kind }) => kind === 'note');
    t.match(notes, [{ event: 'fence-stale' }]);
  }
  const state = restarted();
  onFenceEnd(state, HAONE, proof('hatwo-2'));
  t.ok(isNodeProvenDown(state.replica, HATWO), 'a result for the second incarnation applies');
  t.end();
});

void t.test(
  'a device query that began before a new incarnation was seen does not apply to it',
  (t) => {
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
  },
);

type Brought = Partial<Pick<ViewOffer, 'term' | 'version' | 'previous'>> & { isQuorate?: boolean };

function winner(first: Brought, second: Brought): NodeId | undefined {
  const offer = ({ isQuorate = false, ...given }: Brought): ViewOffer => ({
    ...BLANK_OFFER,
    ...{ previous: '1.4', incarnation: 'x', term: 1, version: '0.5.0' },
    quorum: { ...BLANK_OFFER.quorum, isQuorate },
    ...given,
  });
  return chooseSnapshotSender(
    new Map([
      [ONE, offer(first)],
      [TWO, offer(second)],
    ]),
  );
}

void t.test(
  'the winning configuration is chosen by term, quorum, version, prior membership, then node ID',
  (t) => {
    t.equal(
      winner({ version: '0.9.0' }, { term: 2 }),
      TWO,
      'acknowledged changes must not be lost',
    );
    t.equal(
      winner({ version: '0.9.0' }, { isQuorate: true }),
      TWO,
      'a quorate member wins over a newer version',
    );
    t.equal(winner({ previous: '' }, { version: '0.6.0' }), TWO, 'the newer version wins');
    t.equal(
      winner({ previous: '' }, {}),
      TWO,
      'a member that has just started has no current fencing state',
    );
    t.equal(winner({}, {}), ONE);
    t.end();
  },
);

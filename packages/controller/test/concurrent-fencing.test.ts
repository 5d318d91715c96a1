/** Tests concurrent fencing of one target, a node that learns that it was fenced, and commands from an earlier view. */
import { instant, type NodeName, nodeName } from '@holdfast/base';
import t from 'tap';
import { applyClusterCommand } from '#src/apply-command.js';
import type { ClusterCommand } from '#src/commands.js';
import { pendingFences } from '#src/fencing/fence-history.js';
import { onFenceBegin, onFenceEnd } from '#src/fencing/fence-lifecycle.js';
import { HAONE, HATWO, member, taken, TWO } from './support/member.ts';

function begin(
  id: string,
  target: NodeName,
  origin: NodeName,
): ClusterCommand & { kind: 'fence-begin' } {
  return {
    ...{ kind: 'fence-begin', id, target, origin, action: 'off', reason: 'lost', byHand: false },
    ...{ device: null, delayMs: 0, watchdogMs: null, atMs: 1 },
  };
}

void t.test(
  'a second fencing request for the same target goes to the member that runs the first',
  (t) => {
    const state = member();
    const victim = nodeName('hathree');
    state.replica.incarnations.set(HAONE, 'haone-1').set(HATWO, 'hatwo-1');
    onFenceBegin(state, begin('f1', victim, HATWO), instant(0));
    onFenceBegin(state, begin('f2', victim, HAONE), instant(0));
    t.same(
      pendingFences(state.replica).map(({ id, origin }) => `${id} ${origin}`),
      ['f1 hatwo', 'f2 hatwo'],
    );
    t.notOk(taken(state).some(({ kind }) => kind === 'fence-request'));
    onFenceBegin(state, { ...begin('f3', victim, HAONE), action: 'on' }, instant(0));
    t.match(
      taken(state),
      [{ kind: 'note' }, { kind: 'fence-request', id: 'f3' }],
      'a different action is not redirected',
    );
    t.end();
  },
);

void t.test('a running node exits when it is confirmed off', (t) => {
  const state = member();
  state.replica.incarnations.set(HAONE, 'haone-1').set(HATWO, 'hatwo-1');
  const end = (target: NodeName): readonly string[] => {
    onFenceBegin(state, begin(`f-${target}`, target, HATWO), instant(0));
    onFenceEnd(state, HAONE, {
      ...{ kind: 'fence-end', ids: [`f-${target}`], target, outcome: 'fenced', by: 'device' },
      ...{ life: null, devices: ['pdu'], detail: 'it is off', isHopeless: false, tookMs: 5 },
      atMs: 9,
      failedDevice: null,
    });
    return taken(state).map(({ kind }) => kind);
  };
  t.notOk(end(HATWO).includes('fenced-alive'), 'no effect if another node was fenced');
  t.ok(end(HAONE).includes('fenced-alive'), 'the other members rely on this node being off');
  t.end();
});

void t.test('a command sent in another view is ignored', (t) => {
  const state = member();
  const command = begin('f', nodeName('hathree'), HAONE);
  applyClusterCommand(state, TWO, { view: '1.0', tag: undefined, command }, instant(0));
  t.same(pendingFences(state.replica), [], 'the reason for fencing may no longer apply');
  applyClusterCommand(state, TWO, { view: '1.4', tag: undefined, command }, instant(0));
  t.match(pendingFences(state.replica), [{ id: 'f' }]);
  t.end();
});

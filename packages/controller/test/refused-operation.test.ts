/** Tests that a node that is shutting down refuses to start resources, and reports the refusal (C2.4.1). */
import { instant, milliseconds } from '@holdfast/base';
import type { ResourceGraphAction } from '@holdfast/transition';
import t from 'tap';
import { applyClusterCommand } from '#src/apply-command.js';
import type { ClusterCommand } from '#src/commands.js';
import { markMember } from '#src/view/replica.js';
import type { ControllerState } from '#src/state.js';
import { HAONE, member, ONE, said, taken } from './support/member.js';

function action(task: string): ResourceGraphAction {
  const agent = { class: 'ocf', provider: 'pacemaker', type: 'Dummy' };
  return {
    ...{ kind: 'resource', id: 3, node: HAONE, resource: 'web', agent, task, targetRc: 0 },
    ...{ intervalMs: milliseconds(0), timeoutMs: milliseconds(20_000) },
    ...{ startDelayMs: milliseconds(0), parameters: {}, opDigest: undefined },
  } as unknown as ResourceGraphAction;
}

function leaving(): ControllerState {
  const state = member();
  const own = { history: [], transientAttributes: {} };
  markMember(state.replica, { id: ONE, name: HAONE, incarnation: 'haone-1' }, own);
  state.leavingSince = instant(0);
  return state;
}

function apply(state: ControllerState, command: ClusterCommand): void {
  applyClusterCommand(state, ONE, { view: '1.4', command }, instant(5));
}

void t.test('a start is refused and removed from the history', (t) => {
  const state = leaving();
  apply(state, { kind: 'execute', transitionKey: '3:1:0:x', action: action('start') });
  const history = (): unknown => state.replica.nodes.get(HAONE)?.history;
  t.match(
    history(),
    [{ resource: 'web', ops: [{ task: 'start' }] }],
    'the start was recorded as pending',
  );
  const [refusal] = said(state);
  t.match(refusal, { kind: 'operation-refused', transitionKey: '3:1:0:x', resource: 'web' });
  if (refusal !== undefined) apply(state, refusal);
  t.same(history(), []);
  t.equal(state.local.running.size, 0);
  t.end();
});

void t.test('a stop is still executed', (t) => {
  const state = leaving();
  apply(state, { kind: 'execute', transitionKey: '3:1:0:x', action: action('stop') });
  t.match(taken(state), [{ kind: 'execute', op: { task: 'stop' } }]);
  t.end();
});

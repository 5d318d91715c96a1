/** Tests that recurring monitors are deferred while many resources start, but for at most one minute. */
import { type Instant, instant, milliseconds, resourceId } from '@holdfast/base';
import type { GraphAction } from '@holdfast/transition';
import t from 'tap';
import { onDcTransitionScheduled } from '#src/dc/transition-runner.js';
import type { ControllerState } from '#src/state.js';
import { HAONE, member, said } from './support/member.ts';
import { newTransitionRunner } from '#src/dc/runner-state.js';

function action(id: number, task: string, intervalMs: number): GraphAction {
  return {
    ...{
      kind: 'resource',
      id,
      after: [],
      priority: 0,
      node: HAONE,
      resource: resourceId(`r${id}`),
    },
    ...{ agent: { class: 'ocf', provider: 'heartbeat', type: 'Dummy' }, task, parameters: {} },
    ...{ intervalMs: milliseconds(intervalMs), timeoutMs: milliseconds(20_000) },
    ...{ startDelayMs: milliseconds(0), targetRc: 0, opDigest: undefined },
  };
}

/**
 * Starts a transition and returns the actions that are dispatched immediately, on a node that runs one operation at a
 * time.
 */
function begin(state: ControllerState, actions: readonly GraphAction[], now: Instant): string[] {
  const seq = state.scheduling.lastSeq;
  state.transitionRunner.phase = { kind: 'scheduling', seq };
  const graph = { actions, batchLimit: 1, migrationLimit: 0 };
  const scheduled = { kind: 'scheduled', seq, graph, recheckInMs: undefined, notes: [] } as const;
  onDcTransitionScheduled(state, scheduled, now);
  return said(state).flatMap((each) => (each.kind === 'execute' ? [each.action.task] : []));
}

void t.test('a transition that replaces an aborted one does not restart the wait', (t) => {
  const state = member();
  state.agreement.cores.set(HAONE, 1);
  const both = [action(1, 'monitor', 10_000), action(2, 'start', 0)];
  t.same(begin(state, both, instant(0)), ['start']);
  t.same(begin(state, both, instant(50_000)), ['start'], 'after the first transition was aborted');
  t.same(
    begin(state, both, instant(70_000)),
    ['monitor'],
    'after the second transition was aborted',
  );
  t.same(begin(state, [], instant(80_000)), [], 'all resources have started');
  t.same(begin(state, both, instant(90_000)), ['start']);
  state.transitionRunner = newTransitionRunner();
  t.same(begin(state, both, instant(200_000)), ['start']);
  t.end();
});

/** Tests how often the DC runs the scheduler while the configuration changes repeatedly. */
import { type Instant, instant } from '@holdfast/base';
import type { ControllerEffect, ControllerInput } from '#src/inputs-and-effects.js';
import t from 'tap';
import { dcDeadline } from '#src/dc/dc-deadline.js';
import { scheduleTransitionIfNeeded } from '#src/dc/transition-runner.js';
import { stepController } from '#src/machine.js';
import type { ControllerState } from '#src/state.js';
import { replicatedCibVersion } from '#src/store/cib-store.js';
import { HAONE, member, ONE, taken } from './support/member.ts';

const NO_ACTIONS = { actions: [], batchLimit: 0, migrationLimit: 0 };

function changeAt(state: ControllerState, now: Instant): boolean {
  state.transitionRunner.isConfigurationNew = true;
  scheduleTransitionIfNeeded(state, now);
  return taken(state).some(({ kind }) => kind === 'schedule');
}

function answerAt(state: ControllerState, now: Instant): boolean {
  const { lastSeq: seq } = state.scheduling;
  const result = { seq, graph: NO_ACTIONS, recheckInMs: undefined, notes: [] };
  const effects = stepController(state, { kind: 'scheduled', ...result }, now);
  return effects.some(({ kind }) => kind === 'schedule');
}

void t.test('the first change is scheduled immediately, and later ones are batched', (t) => {
  const state = member([ONE]);
  t.ok(changeAt(state, instant(1000)));
  t.notOk(changeAt(state, instant(1005)), 'the scheduler is still running');
  t.notOk(answerAt(state, instant(1010)), 'the result is out of date, and the next run is delayed');
  t.notOk(changeAt(state, instant(1050)));
  const due = dcDeadline(state);
  t.equal(due, 1100, 'the delay is nine times the run time');
  t.ok(changeAt(state, instant(1100)));
  t.notOk(answerAt(state, instant(1110)));
  t.ok(changeAt(state, instant(5000)), 'a change after an idle period is scheduled immediately');
  t.end();
});

void t.test('the delay grows while changes continue, and is reset after a pause', (t) => {
  const state = member([ONE]);
  const rests: number[] = [];
  let now = 1000;
  const decideAndChange = (): void => {
    t.ok(changeAt(state, instant(now)));
    answerAt(state, instant(now + 1));
    t.notOk(changeAt(state, instant(now + 2)));
    const due = dcDeadline(state) ?? NaN;
    rests.push(due - (now + 1));
    now = due;
  };
  for (let round = 0; round < 6; round += 1) decideAndChange();
  changeAt(state, instant(now));
  answerAt(state, instant(now + 1));
  now += 1000;
  decideAndChange();
  t.same(rests, [9, 18, 36, 72, 100, 100, 9]);
  t.end();
});

const ONE_STEP = {
  ...NO_ACTIONS,
  actions: [
    { kind: 'pseudo', id: 1, after: [], priority: 0, resource: 'web', task: 'start' } as const,
  ],
};

/**
 * Submits each change as soon as the previous one is acknowledged, and returns their number. The scheduler takes 20
 * ms and every other step 1 ms.
 */
function changeWithoutPause(state: ControllerState, untilMs: number): number {
  const due: { readonly at: number; readonly input: ControllerInput }[] = [];
  let changes = 0;
  const ask = (now: number): void => {
    const change = {
      node: HAONE,
      name: 'load',
      value: String(changes),
      lifetime: 'forever',
    } as const;
    const request = { kind: 'set-attribute', ...change, user: 'test' } as const;
    due.push({ at: now + 1, input: { kind: 'request', id: `change-${changes}`, request } });
    changes += 1;
  };
  const perform = (effect: ControllerEffect, now: number): void => {
    if (effect.kind === 'answer') ask(now);
    if (effect.kind === 'multicast')
      due.push({ at: now + 1, input: { kind: 'delivered', from: ONE, payload: effect.payload } });
    if ('token' in effect)
      due.push({ at: now + 1, input: { kind: 'disk', token: effect.token, failure: undefined } });
    if (effect.kind === 'schedule') {
      const result = { seq: effect.seq, graph: ONE_STEP, recheckInMs: undefined, notes: [] };
      due.push({ at: now + 20, input: { kind: 'scheduled', ...result } });
    }
  };
  ask(0);
  for (let now = 1; now < untilMs; now += 1) {
    const inputs = due.filter(({ at }) => at === now).map(({ input }) => input);
    for (const input of [...inputs, { kind: 'tick' } as const])
      for (const effect of stepController(state, input, instant(now))) perform(effect, now);
  }
  return changes;
}

void t.test('continuous changes do not starve the scheduler', (t) => {
  const state = member([ONE]);
  state.ring.stored.set(ONE, { term: 1, version: replicatedCibVersion(state.store) });
  const changes = changeWithoutPause(state, 5000);
  const { lastTransition: decisions } = state.scheduling;
  t.ok(decisions >= 5, `${decisions} decisions`);
  t.ok(changes > 500, `${changes} changes`);
  t.end();
});

void t.test('other events are scheduled immediately', (t) => {
  const state = member([ONE]);
  changeAt(state, instant(1000));
  answerAt(state, instant(1100));
  t.notOk(changeAt(state, instant(1110)));
  state.scheduling.dirty = 'a resource failed';
  scheduleTransitionIfNeeded(state, instant(1120));
  t.ok(taken(state).some(({ kind }) => kind === 'schedule'));
  t.notOk(
    state.transitionRunner.isConfigurationNew,
    'pending changes are included in the same run',
  );
  t.end();
});

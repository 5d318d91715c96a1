/** Tests that the DC requests no unnecessary ticks while it waits for its term to be stored. */
import { instant } from '@holdfast/base';
import t from 'tap';
import { dcDeadline } from '#src/dc/dc-deadline.js';
import { scheduleTransitionIfNeeded } from '#src/dc/transition-runner.js';
import { member } from './support/member.ts';

void t.test(
  'a transition-delay that expires while the term is being stored leaves only the deadline of the term',
  (t) => {
    const state = member();
    const { transitionRunner, termStorage } = state;
    Object.assign(termStorage, { view: '1.4', until: instant(10_000) });
    transitionRunner.phase = { kind: 'delayed', why: 'a start', until: instant(1000) };
    t.equal(dcDeadline(state), 1000);
    state.scheduling.dirty = 'quorum changed';
    scheduleTransitionIfNeeded(state, instant(2000));
    t.equal(dcDeadline(state), 10_000);
    t.end();
  },
);

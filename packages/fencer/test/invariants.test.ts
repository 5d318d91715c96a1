/** Tests that the invariant checks detect a corrupted state. */
import { assert, instant, nodeName } from '@holdfast/base';
import { expectViolations } from '@holdfast/base/test/violations.js';
import { checkFencerInvariants, type FencerState } from '@holdfast/fencer';
import t from 'tap';
import type { FenceJob } from '#src/job.js';
import { bench, config, device, level } from './support/bench.ts';

/** Returns a job that is switching off the first of two power supplies. */
function switchingOff(): { state: FencerState; job: FenceJob } {
  const { state, ask } = bench(config([device('a'), device('b')], [level('hatwo', 1, 'a', 'b')]));
  ask('request', 'hatwo', 'reboot', 0);
  const job = state.jobs.get(nodeName('hatwo'));
  assert(job !== undefined, 'the request has started a job');
  return { state, job };
}

void t.test('a corrupted fence job is detected', (t) => {
  expectViolations(
    t,
    switchingOff,
    ({ state }) => {
      checkFencerInvariants(state);
    },
    [
      [
        'only after the device is confirmed off: target hatwo, device a',
        ({ job }) => (job.device = 1),
      ],
      [
        'not switched on while it is being fenced',
        ({ job }) => (job.phase = { kind: 'ready', step: 'on' }),
      ],
      ['switched off only for a pending request', ({ job }) => (job.ids = [])],
      ['known to be armed', ({ job }) => (job.phase = { kind: 'watchdog', until: instant(0) })],
      ['only its own target', ({ state, job }) => state.jobs.set(nodeName('haone'), job)],
      ['is working on a device', ({ job }) => (job.level = 1)],
      ['its own call number', ({ state }) => (state.lastCall = 0)],
    ],
  );
});

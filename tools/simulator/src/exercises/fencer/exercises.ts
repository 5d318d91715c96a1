/** The exercises with scripted fence devices. Each runs all cases of one subject, with new devices for every case. */
import type { Exercise } from '../bench.ts';
import { ATTEMPT_CASES } from './attempts.ts';
import { DELAY_CASES } from './delays.ts';
import { DRILL_CASES } from './drills.ts';
import { EXECUTOR_CASES } from './executors.ts';
import { POWER_ON_CASES } from './power-on.ts';
import { type FencerCase, Rack } from './rack.ts';
import { REQUEST_CASES } from './requests.ts';
import { SELECTION_CASES } from './selection.ts';
import { WITHDRAWAL_CASES } from './withdrawal.ts';

function exerciseOf(cases: readonly FencerCase[]): Exercise {
  return (bench) => {
    for (const run of cases) {
      bench.world.log('world', `the case ${run.name} begins`);
      const rack = new Rack(bench);
      run(rack, bench);
      rack.remove();
    }
  };
}

export const FENCER_EXERCISES: Readonly<Record<string, Exercise>> = {
  'device-selection': exerciseOf(SELECTION_CASES),
  'device-delays': exerciseOf(DELAY_CASES),
  'device-attempts': exerciseOf(ATTEMPT_CASES),
  'device-drills': exerciseOf(DRILL_CASES),
  'fence-executors': exerciseOf(EXECUTOR_CASES),
  'power-on': exerciseOf(POWER_ON_CASES),
  'manual-fencing': exerciseOf(REQUEST_CASES),
  'fence-withdrawal': exerciseOf(WITHDRAWAL_CASES),
};

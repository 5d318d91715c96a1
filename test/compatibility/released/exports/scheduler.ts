/** The exports of `packages/scheduler/dist/simulate.js` in 0.1.0. Programs load that file by its path. */
import type * as today from '../../../../packages/scheduler/src/simulate.js';

export type {
  Moment,
  SimulateOptions,
  Simulated,
} from '../../../../packages/scheduler/src/simulate.js';

export type Simulate = Pick<typeof today, 'simulate' | 'momentOf'>;

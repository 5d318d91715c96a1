import t from 'tap';
import { HAZARDS, runShortCuts } from './support/short-cuts.ts';

const CUTS_PER_SEED = 48;
const SEEDS = 30;

for (const hazard of HAZARDS)
  void t.test(`${SEEDS * CUTS_PER_SEED} short cuts and pauses cost no node: ${hazard}`, (t) => {
    for (let seed = 1; seed <= SEEDS; seed += 1)
      t.equal(runShortCuts(seed, hazard, CUTS_PER_SEED), undefined, `seed ${seed}`);
    t.end();
  });

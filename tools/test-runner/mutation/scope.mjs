// The code that is mutated, and the tests that must detect each mutant.

/** The rules of `fencing` for races, delays and levels. Its other files read parameters and classify devices. */
const FENCING_RULES = [
  ...['race', 'turns', 'head-start'],
  ...['delays', 'discharge', 'level-wait', 'safe-delay', 'set-delay'],
  ...['topology', 'redundancy', 'proof', 'verify/levels'],
];

export const MUTATED = [
  'packages/quorum/src/**/*.ts',
  ...FENCING_RULES.map((name) => `packages/fencing/src/${name}.ts`),
];

/** Only the tests that `npm test` runs in these packages count. `fencer` executes the plans of `fencing`. */
export const TESTED_BY = ['packages/quorum', 'packages/fencing', 'packages/fencer'];

export const KILLED_PERCENT_MIN = 95;

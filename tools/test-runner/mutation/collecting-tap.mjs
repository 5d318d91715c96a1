// Takes the place of `tap` in a mutation run. It collects the tests instead of running them, so that one process can
// repeat a test for many mutants. The assertions are tap's own, but the first failure throws.
import { Assertions } from '@tapjs/asserts';
import '../strict-match.mjs';

/** @type {{ name: string, run: () => void }[]} */
export const collected = [];

const outcomes = {
  pass: () => true,
  fail: (message) => {
    throw new Error(`assertion failed: ${message}`);
  },
};

const context = Object.assign(new Assertions(outcomes, {}), outcomes, { end: () => {} });
// The assertions refer to their test by this name.
outcomes.t = context;

export default {
  test(name, body) {
    const run = () => {
      if (body(context) instanceof Promise)
        throw new Error('a mutation run supports only synchronous tests');
    };
    collected.push({ name, run });
  },
};

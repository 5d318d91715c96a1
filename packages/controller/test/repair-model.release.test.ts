/** No sequence of faults makes the rules for resuming work against a technician. See `support/repair-steps.ts`. */
import t from 'tap';
import * as rules from '#src/resume/rules.js';
import { REPAIR_STEPS } from './support/repair-steps.ts';
import { type Design, PLAIN, previousGround } from './support/resume-pair.ts';
import { searchForHarm } from './support/resume-search.ts';

const DESIGNS = [{}, { hasArbitrator: true }, { policy: 'always' }] as const;

for (const repair of Object.keys(REPAIR_STEPS))
  for (const design of repair === 'confirmation' ? [{ hasArbitrator: true }] : DESIGNS)
    for (const hasPreviousPeer of repair === 'replacement' ? [false] : [false, true])
      void t.test(JSON.stringify({ repair, ...design, hasPreviousPeer }), (t) => {
        const { states, ...found } = searchForHarm({
          ...PLAIN,
          ...design,
          repair,
          hasPreviousPeer,
        });
        t.same(found, { harm: null, story: [] }, `${states} states`);
        t.end();
      });

const WRONG: Readonly<Record<string, readonly [string, Partial<Design>]>> = {
  'the same boot overrules the arbitrator': [
    'stale data',
    { repair: 'confirmation', hasArbitrator: true, resumeGround: previousGround },
  ],
  'maintenance is ignored': [
    'power cut',
    {
      repair: 'maintenance',
      resumeHold: (facts) => rules.resumeHold({ ...facts, isPeerProtected: false }),
    },
  ],
  'an answer is ignored': [
    'two owners',
    {
      repair: 'replacement',
      resumeHold: (facts) => rules.resumeHold({ ...facts, isPeerAnswering: false }),
    },
  ],
  'an answer is forgotten': [
    'two owners',
    {
      repair: 'replacement',
      resumeGround: (facts) =>
        rules.resumeGround({
          ...facts,
          record: facts.record && { ...facts.record, isDismissed: false },
        }),
    },
  ],
  'the higher term always wins': [
    'service stopped',
    { repair: 'merge', rankedOffer: (term) => ({ term }) },
  ],
  'having served counts as much as serving': [
    'service stopped',
    {
      repair: 'merge',
      rankedOffer: (term, rank) => ({
        term: term + 2000 * Number(rank.servedAloneAtMs !== undefined),
      }),
    },
  ],
};

void t.test('each deliberately wrong rule does harm', (t) => {
  for (const [name, [harm, change]] of Object.entries(WRONG))
    t.equal(searchForHarm({ ...PLAIN, ...change }).harm, harm, name);
  t.end();
});

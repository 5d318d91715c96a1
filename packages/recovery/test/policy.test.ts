import t from 'tap';
import { NO_RECOVERIES, planRecovery, type RecoveryFacts } from '#src/policy.js';

const MINUTE = 60_000;
const FIRST: RecoveryFacts = {
  timeoutMs: 20_000,
  startTimeoutMs: undefined,
  isStarting: false,
  isDefinite: false,
  isCloned: false,
  isPassingElsewhere: false,
  isOnTrial: false,
  threshold: undefined,
  isLastChance: false,
  own: NO_RECOVERIES,
  others: [NO_RECOVERIES],
};
const tally = (recoveries: number, backoffs = 0, expiredMs = 0) => ({
  recoveries,
  backoffs,
  expiredMs,
});

const ROWS: readonly (readonly [string, Partial<RecoveryFacts>, string])[] = [
  ['the first failure', {}, 'move-alone after 20 s'],
  ['a restart in place has not helped', { own: tally(1) }, 'move after 20 s'],
  ['no other node, again and again', { own: tally(2), others: [] }, 'move-alone after 300 s'],
  ['the other node has failed too', { others: [tally(1)] }, 'move-alone after 300 s'],
  ['a third node is untried', { others: [tally(1), NO_RECOVERIES] }, 'move-alone after 20 s'],
  ['the backoff doubles', { own: tally(1), others: [tally(1, 1)] }, 'move-alone after 600 s'],
  ['neighbors move rarely', { own: tally(2, 1), others: [tally(2, 2)] }, 'move after 2400 s'],
  ['the backoff ends at a day', { others: [tally(50, 50)] }, 'move after 86400 s'],
  ['a start', { isStarting: true }, 'move-alone after 300 s'],
  [
    'a long start timeout',
    { isStarting: true, startTimeoutMs: 60 * MINUTE },
    'move-alone after 3600 s',
  ],
  [
    'a start after an expiry',
    { isStarting: true, others: [tally(1, 0, 5 * MINUTE)] },
    'move-alone after 600 s',
  ],
  [
    'an error after a counted restart',
    { threshold: 3, own: tally(1), isStarting: true, isDefinite: true },
    'count after 20 s',
  ],
  [
    'an error after a restart beside a neighbor',
    { own: tally(1), isStarting: true, isDefinite: true },
    'move after 300 s',
  ],
  ['a clone', { isCloned: true }, 'move-address after 20 s'],
  [
    'a clone whose other instance works again',
    { isCloned: true, isPassingElsewhere: true, others: [tally(1)] },
    'move-address after 20 s',
  ],
  ['a threshold', { threshold: 5, own: tally(4) }, 'count after 20 s'],
  ['a threshold that is never reached', { threshold: 0, own: tally(2) }, 'count after 300 s'],
  ['the last node', { threshold: 1, isLastChance: true }, 'report'],
  ['the last node, which a move does not ban', { isLastChance: true }, 'move-alone after 20 s'],
  ['a check that has never passed', { isOnTrial: true }, 'report'],
];

void t.test('the policy', (t) => {
  for (const [name, facts, expected] of ROWS) {
    const plan = planRecovery({ ...FIRST, ...facts });
    t.equal(plan ? `${plan.recovery} after ${plan.afterMs / 1000} s` : 'report', expected, name);
  }
  t.end();
});

/** Tests that the simulator finds each injected bug. Some bugs take hundreds of seeds to find. */
import type { PlantedBug } from '@holdfast/simulator';
import t from 'tap';
import { firstViolation, story } from './support/batches.ts';

void t.test('every injected bug is found within 400 seeds by the expected checker', async (t) => {
  const rows: readonly { plant: PlantedBug; checkers: readonly string[]; why: string }[] = [
    {
      plant: 'no-wait-for-all',
      checkers: ['fence-loop'],
      why: 'a node that boots alone shoots its peer',
    },
    {
      plant: 'no-fence-wait',
      checkers: ['two-owners', 'fenced-before-recovered'],
      why: 'a service starts while its last owner may live',
    },
    {
      plant: 'early-ack',
      checkers: ['acknowledged-lost', 'equal-cibs'],
      why: 'a blackout takes what was acknowledged and not written',
    },
    { plant: 'no-delay', checkers: ['one-survivor'], why: 'both halves of a split shoot' },
    {
      plant: 'believed-lie',
      checkers: ['two-owners', 'fenced-before-recovered'],
      why: 'a node that a lying device calls off runs on',
    },
    {
      plant: 'trusts-old-view',
      checkers: ['frozen-acts'],
      why: 'a thawed node begins what it was told before it froze',
    },
    {
      plant: 'dead-watchdog',
      checkers: ['two-owners', 'fenced-before-recovered'],
      why: 'a node without quorum runs on after its watchdog has had its time',
    },
    {
      plant: 'forgotten-agents',
      checkers: ['two-owners', 'started-twice'],
      why: 'an agent outlives its daemon, and starts what another node has started',
    },
    {
      plant: 'forgotten-starts',
      checkers: ['two-owners'],
      why: 'a start that was handed on goes on when its agent is ended, and no stop is ordered',
    },
    {
      plant: 'undampened',
      checkers: ['dampening'],
      why: 'each node for itself has its attribute count at once',
    },
    {
      plant: 'lost-attributes',
      checkers: ['attribute-lost'],
      why: 'a daemon that dies takes the attributes of its node along',
    },
    {
      plant: 'stale-attributes',
      checkers: ['attribute-returned'],
      why: 'a node comes back from a loss of power with the attributes it had',
    },
    {
      plant: 'forgotten-orders',
      checkers: ['started-twice'],
      why: 'a new DC orders a start that is under way',
    },
    {
      plant: 'stale-reasons',
      checkers: ['explained'],
      why: 'a decision is explained with the reasons of the one before',
    },
    {
      plant: 'double-vote',
      checkers: ['two-quorate-parts'],
      why: 'the arbitrator says yes to both halves',
    },
    {
      plant: 'old-ring-vote',
      checkers: ['two-quorate-parts'],
      why: 'a vote goes on in the next ring',
    },
    {
      plant: 'forgotten-votes',
      checkers: ['two-quorate-parts'],
      why: 'a restarted arbitrator gives away a vote that somebody still believes',
    },
  ];
  for (const { plant, checkers, why } of rows) {
    const { outcome } = await firstViolation(400, plant);
    const found = outcome?.violation?.checker ?? 'nothing';
    t.ok(checkers.includes(found), `${plant}: ${why}; found: ${story(outcome)}`);
    t.ok((outcome?.story.length ?? 0) > 5, 'the event history is reported');
  }
});

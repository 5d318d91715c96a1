/** Tests that the simulator finds each injected bug. Some bugs take hundreds of seeds to find. */
import type { PlantedBug } from '@holdfast/simulator';
import t from 'tap';
import { firstViolation, story } from './support/batches.ts';

void t.test('every injected bug is found within 400 seeds by the expected checker', async (t) => {
  const rows: readonly { plant: PlantedBug; checkers: readonly string[]; why: string }[] = [
    {
      plant: 'no-wait-for-all',
      checkers: ['fence-loop'],
      why: 'a node that boots alone fences its peer',
    },
    {
      plant: 'no-fence-wait',
      checkers: ['two-owners', 'fenced-before-recovered'],
      why: 'a service starts while its previous owner may still be running',
    },
    {
      plant: 'early-ack',
      checkers: ['acknowledged-lost', 'equal-cibs'],
      why: 'a power loss discards an acknowledged but unwritten change',
    },
    { plant: 'no-delay', checkers: ['one-survivor'], why: 'both partitions fence each other' },
    {
      plant: 'believed-lie',
      checkers: ['two-owners', 'fenced-before-recovered'],
      why: 'a node keeps running after a faulty device reports it off',
    },
    {
      plant: 'trusts-old-view',
      checkers: ['frozen-acts'],
      why: 'a resumed node starts an operation that was requested before it froze',
    },
    {
      plant: 'dead-watchdog',
      checkers: ['two-owners', 'fenced-before-recovered'],
      why: 'a node without quorum keeps running after its watchdog timeout',
    },
    {
      plant: 'forgotten-agents',
      checkers: ['two-owners', 'started-twice'],
      why: 'an agent outlives its daemon, and starts what another node has started',
    },
    {
      plant: 'forgotten-starts',
      checkers: ['two-owners'],
      why: 'a delegated start continues after its agent is killed, and no stop is scheduled',
    },
    {
      plant: 'undampened',
      checkers: ['dampening'],
      why: 'each node applies its attribute change immediately, without dampening',
    },
    {
      plant: 'lost-attributes',
      checkers: ['attribute-lost'],
      why: 'a daemon crash loses the attributes of its node',
    },
    {
      plant: 'stale-attributes',
      checkers: ['attribute-returned'],
      why: 'a node keeps its transient attributes after a power loss',
    },
    {
      plant: 'forgotten-orders',
      checkers: ['started-twice'],
      why: 'a new DC repeats a start that is in progress',
    },
    {
      plant: 'stale-reasons',
      checkers: ['explained'],
      why: 'a decision is explained with the reasons of the previous decision',
    },
    {
      plant: 'double-vote',
      checkers: ['two-quorate-parts'],
      why: 'the arbitrator votes for both partitions',
    },
    {
      plant: 'old-ring-vote',
      checkers: ['two-quorate-parts'],
      why: 'a vote remains valid in the next ring',
    },
    {
      plant: 'forgotten-votes',
      checkers: ['two-quorate-parts'],
      why: 'a restarted arbitrator reassigns a vote that a node still holds',
    },
  ];
  for (const { plant, checkers, why } of rows) {
    const { outcome } = await firstViolation(400, plant);
    const found = outcome?.violation?.checker ?? 'nothing';
    t.ok(checkers.includes(found), `${plant}: ${why}; found: ${story(outcome)}`);
    t.ok((outcome?.story.length ?? 0) > 5, 'the event history is reported');
  }
});

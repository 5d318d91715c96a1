/** The production witness rule as a function of node sets, for the exhaustive model. */
import { nodeId, nodeName } from '@holdfast/base';
import type { ViewOffer } from '#src/commands.js';
import { isStopWitnessed } from '#src/view/witness.js';
import { BLANK_OFFER } from './offer.ts';

const TARGET = nodeName('target');

/**
 * Applies the rule with one vote per node. `members` indicates, for each member of the ring, whether it lists the
 * absent node as down. `remembers` does the same for the stored lists; undefined stands for a member that sends none.
 */
export function isWitnessedBy(
  members: readonly boolean[],
  nodes: number,
  allowsMinority: boolean,
  remembers: readonly (boolean | undefined)[] = [],
): boolean {
  const offers = members.map((isWitness, index) => {
    const down = isWitness ? [TARGET] : [];
    const offer: ViewOffer = {
      ...BLANK_OFFER,
      quorum: { ...BLANK_OFFER.quorum, expectedVotes: nodes },
      testimony: {
        down,
        left: {},
        watchdogs: {},
        configuredVotes: nodes,
        allowsMinority,
        ...(remembers[index] !== undefined && {
          remembered: { down: remembers[index] ? [TARGET] : [], left: {} },
        }),
      },
    };
    return [nodeId(index + 1), offer] as const;
  });
  return isStopWitnessed(new Map(offers), ({ down }) => down.includes(TARGET));
}

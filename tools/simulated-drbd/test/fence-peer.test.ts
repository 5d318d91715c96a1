/**
 * Compares the model of the fence-peer handler with a recording of LINBIT's handler on real DRBD 8.4.
 * `npm run accept -- drbd-handlers` makes the recording.
 */
import { readFileSync } from 'node:fs';
import t from 'tap';
import { decideFencePeer, type FencePeerFacts } from '#src/fence-peer.js';

type Case = Omit<FencePeerFacts, 'isPeerMember'> & {
  readonly event: string;
  readonly peer: string;
  readonly handler: string;
  readonly code: number;
  readonly constraintAfter: string;
};

const { cases } = JSON.parse(
  readFileSync(new URL('../test/handlers-8.4.json', import.meta.url), 'utf8'),
) as { readonly cases: readonly Case[] };

void t.test('the model has the exit code and the constraint of the real handler', (t) => {
  const calls = cases.filter(({ handler }) => handler === 'fence-peer');
  t.ok(calls.length > 0);
  for (const call of calls) {
    const { event, peer, constraint, code, constraintAfter } = call;
    const decision = decideFencePeer({ ...call, isPeerMember: peer === 'member' });
    t.same(
      [decision.code, decision.isFenced ? 'own' : constraint],
      [code, constraintAfter],
      `${event}; peer: ${peer}; constraint: ${constraint}`,
    );
  }
  t.end();
});

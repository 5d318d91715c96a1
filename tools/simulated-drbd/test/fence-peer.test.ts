/**
 * Compares the model of the fence-peer handler with a recording of LINBIT's handler on real DRBD 8.4.
 * `npm run accept -- drbd-handlers` makes the recording.
 */
import { readFileSync } from 'node:fs';
import t from 'tap';
import { type FencePeerFacts, findFencePeerRefusal } from '#src/fence-peer.js';
import { FENCE_PEER_EXIT } from '#src/fencing.js';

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

void t.test('the model gives up exactly when the real handler does', (t) => {
  const calls = cases.filter(({ handler }) => handler === 'fence-peer');
  t.ok(calls.length > 0);
  for (const call of calls) {
    const { event, peer, constraint, code, constraintAfter } = call;
    const refusal = findFencePeerRefusal({ ...call, isPeerMember: peer === 'member' });
    // DRBD treats these two codes alike.
    const isSuccess = code === FENCE_PEER_EXIT.outdated || code === FENCE_PEER_EXIT.fenced;
    t.same(
      refusal === undefined ? ['success', 'own'] : [refusal, constraint],
      [isSuccess ? 'success' : code, constraintAfter],
      `${event}; peer: ${peer}; constraint: ${constraint}`,
    );
  }
  t.end();
});

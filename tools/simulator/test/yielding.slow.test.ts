/** Tests which losses of the serving node of a pair count as violations. */
import t from 'tap';
import { simulate } from '#src/run/simulate.js';
import type { ClusterDesign, Step } from '#src/scenario/scenario.js';

const CUT_MS = 40_000;
const PAIR: ClusterDesign = {
  ...{ nodes: 2, tokenMs: 1000, links: 1, slowestDeviceMs: 600, quorum: {}, properties: {} },
  ...{ fencing: 'pdu-per-node', isYieldingChecked: true, resourceDefaults: {} },
  delay: { node: 'haone', ms: 20_000, style: 'base' },
  resources: [{ id: 'web', kind: 'service', monitorS: 20 }],
};

/** Takes haone out, cuts the ring, and resets hatwo at the given time after haone has requested fencing. */
function verdictAfter(change: Partial<Step>, resetMs: number): string {
  const steps = [
    { atMs: 0, kind: 'standby', node: 'haone', peer: 'haone', ...change },
    { atMs: CUT_MS, kind: 'isolate', node: 'haone', forMs: 20_000 },
  ];
  const scenario = {
    seed: 1,
    level: 'memberships',
    cluster: PAIR,
    steps,
    lengthMs: 60_000,
  } as const;
  const { violation } = simulate(scenario, (world) => {
    world.on('note', ({ node, note }) => {
      if (node !== 'haone' || note.event !== 'fence-started') return;
      world.queue.after(resetMs, () => {
        world.host('hatwo').reset();
      });
    });
  });
  return violation?.checker ?? 'held';
}

void t.test(
  'the server may lose only against a peer that has left standby before its request',
  (t) => {
    t.equal(verdictAfter({ forMs: CUT_MS + 1000 }, 1), 'held');
    t.equal(verdictAfter({ forMs: CUT_MS + 6000 }, 8000), 'server-lost');
    t.equal(verdictAfter({ kind: 'ban', target: 'web', forMs: CUT_MS + 1000 }, 1), 'server-lost');
    t.end();
  },
);

/**
 * An exhaustive model of the vote in the split of a pair (`docs/internals/decisions/0039-yielding.md`), with the real
 * clients and server. A node that does not yield sends the same messages as 0.5.0.
 */
import { milliseconds } from '@holdfast/base';
import { type QdeviceClientConfig, wouldWinArbitration } from '@holdfast/qdevice';
import t from 'tap';
import { castsSince, type WiredNode, WiredPair } from './support/wired-pair.ts';

const HEARTBEAT_MS = 2000;
const HEURISTICS = {
  commands: [],
  intervalMs: milliseconds(700),
  timeoutMs: milliseconds(500),
  syncTimeoutMs: milliseconds(500),
};
const BOTH = [false, true];

/** Without an identity, the server treats the clients as it does those of Corosync, and decides as `corosync-qnetd`. */
const DESIGNS = (['ffsplit', 'lms', '2nodelms'] as const).flatMap((algorithm) =>
  BOTH.flatMap((hasIdentity) =>
    BOTH.map((hasHeuristics): Partial<QdeviceClientConfig> => ({
      algorithm,
      heartbeatMs: milliseconds(HEARTBEAT_MS),
      heuristics: hasHeuristics ? HEURISTICS : undefined,
      ...(hasIdentity && { identity: 'pair' }),
    })),
  ),
);
const SPLITS = DESIGNS.flatMap((design) =>
  [[], [1], [2], [1, 2]].flatMap((yielding) =>
    [1, 2].map((first) => ({ design, yielding, first })),
  ),
);

type Split = (typeof SPLITS)[number];

function joined({ design, yielding }: Split) {
  const pair = new WiredPair();
  const nodes = [pair.add(1, design), pair.add(2, design)] as const;
  for (const node of nodes) pair.ring(node, 4, [1, 2]);
  pair.run(3 * HEARTBEAT_MS);
  const node = (id: number): WiredNode => nodes[id === 1 ? 0 : 1];
  const report = (id: number, ringSeq = 8): void => {
    pair.ring(node(id), ringSeq, [id], yielding.includes(id) ? 'is in standby' : undefined);
  };
  /** Returns the nodes that have counted the vote since `sinceMs`. */
  const holders = (sinceMs: number): readonly number[] =>
    [1, 2].filter((id) => castsSince(node(id), sinceMs).includes('yes'));
  return { pair, node, report, holders };
}

void t.test('only the predicted node gets the vote, in whichever order the nodes report', (t) => {
  const failures = SPLITS.flatMap((split) =>
    [0, 100, 1500].flatMap((gapMs) =>
      BOTH.filter((restarts) => {
        const { pair, node, report, holders } = joined(split);
        const { first, yielding, design } = split;
        report(first);
        pair.run(gapMs);
        report(3 - first);
        const splitAt = pair.nowMs;
        if (restarts) {
          pair.stopServer();
          pair.startServer();
        }
        pair.run(5 * HEARTBEAT_MS);
        const winner = yielding.join() === '1' && design.algorithm !== '2nodelms' ? 2 : 1;
        const isPredicted = wouldWinArbitration(node(1).state.config, [winner], yielding);
        // After a restart, only ffsplit and an identified lms wait for the node that reconnects last.
        const mayGoToEither =
          restarts &&
          design.algorithm !== 'ffsplit' &&
          (design.identity === undefined || design.algorithm === '2nodelms');
        const found = holders(mayGoToEither ? pair.nowMs : splitAt);
        return !isPredicted || found.length !== 1 || (!mayGoToEither && found[0] !== winner);
      }).map((restarts) => ({ ...split, gapMs, restarts })),
    ),
  );
  t.same(failures.slice(0, 3), []);
  t.end();
});

void t.test('a node that yields gets the vote if its peer is lost, and keeps it', (t) => {
  const failures = SPLITS.filter((split) => {
    const { pair, node, report, holders } = joined(split);
    const { first } = split;
    if (split.design.algorithm === '2nodelms') return false;
    node(3 - first).isCut = true;
    report(first);
    report(3 - first);
    pair.run(4 * HEARTBEAT_MS);
    const grantedAt = pair.nowMs;
    node(3 - first).isCut = false;
    pair.run(5 * HEARTBEAT_MS);
    return (
      holders(grantedAt).join() !== String(first) ||
      castsSince(node(first), grantedAt).join() !== 'yes'
    );
  });
  t.same(failures.slice(0, 3), []);
  t.end();
});

void t.test('a node keeps yielding if its ring forms again, but not in the next split', (t) => {
  const { pair, node, report, holders } = joined({
    design: DESIGNS[0] ?? {},
    yielding: [1],
    first: 1,
  });
  report(1);
  pair.ring(node(1), 12, [1]);
  report(2);
  pair.run(HEARTBEAT_MS);
  t.same(holders(pair.nowMs), [2]);
  for (const id of [1, 2]) pair.ring(node(id), 16, [1, 2]);
  pair.run(HEARTBEAT_MS);
  for (const id of [1, 2]) pair.ring(node(id), 20, [id]);
  pair.run(HEARTBEAT_MS);
  t.same(holders(pair.nowMs), [1]);
  t.end();
});

void t.test('heuristics that begin to pass do not end the yielding', (t) => {
  const { pair, node, report, holders } = joined({
    design: DESIGNS[1] ?? {},
    yielding: [1],
    first: 1,
  });
  node(1).heuristicsFailure = 'no gateway';
  for (const id of [1, 2]) report(id);
  pair.run(HEARTBEAT_MS);
  node(1).heuristicsFailure = undefined;
  node(2).state.config = { ...node(2).state.config, heuristics: undefined };
  pair.ring(node(2), 12, [2]);
  pair.run(2 * HEARTBEAT_MS);
  t.same(holders(pair.nowMs), [2]);
  t.end();
});

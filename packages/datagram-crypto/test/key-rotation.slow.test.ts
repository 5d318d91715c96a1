/** Tests that during key rotation, every node can always decrypt the traffic of every other node. */
import t from 'tap';
import { instant, milliseconds, nodeId, type NodeId, prng } from '@holdfast/base';
import {
  keyAnnouncement,
  keyRotation,
  type KeyRotationState,
  stepRotation,
} from '@holdfast/datagram-crypto';

const OLD = 1;
const NEW = 2;
const GRACE = milliseconds(2000);

/** Delivers the key announcement of `from` to `to`. */
function tell(
  nodes: ReadonlyMap<NodeId, KeyRotationState>,
  from: NodeId,
  to: NodeId,
  now: number,
): void {
  const [speaker, hearer] = [nodes.get(from), nodes.get(to)];
  if (speaker === undefined || hearer === undefined) return;
  stepRotation(
    hearer,
    { kind: 'news', peer: from, announcement: keyAnnouncement(speaker) },
    instant(now),
  );
}

const IDS = [1, 2, 3, 4].map(nodeId);

function pairs(): readonly (readonly [NodeId, NodeId])[] {
  return IDS.flatMap((from) => IDS.filter((to) => to !== from).map((to) => [from, to] as const));
}

/** Returns true if every node accepts the key that every other node encrypts with. */
function isOpen(nodes: ReadonlyMap<NodeId, KeyRotationState>): boolean {
  const news = [...nodes.values()].map(keyAnnouncement);
  return news.every(({ sealsWith }) => news.every(({ takes }) => takes.includes(sealsWith)));
}

/**
 * Simulates one random sequence of key loads, announcements and clock ticks. Returns an error message, or undefined
 * on success.
 */
function history(seed: number): string | undefined {
  const chance = prng(seed);
  const nodes = new Map(IDS.map((id) => [id, keyRotation(OLD, GRACE)]));
  for (const [from, to] of pairs()) tell(nodes, from, to, 0);
  let now = 0;
  const waiting = [...IDS];
  for (let count = 0; count < 3000; count += 1) {
    now += chance.below(30);
    const [from, to] = pairs()[chance.below(pairs().length)] ?? [nodeId(1), nodeId(2)];
    tell(nodes, from, to, now);
    const loader = chance.below(40) === 0 ? waiting.shift() : undefined;
    const state = loader === undefined ? undefined : nodes.get(loader);
    if (state !== undefined) stepRotation(state, { kind: 'load', key: NEW }, instant(now));
    for (const each of nodes.values()) stepRotation(each, { kind: 'tick' }, instant(now));
    if (!isOpen(nodes)) return `seed ${seed}: a node cannot open what another seals`;
  }
  const isDone = [...nodes.values()].every(
    (each) => keyAnnouncement(each).takes.join() === String(NEW),
  );
  return isDone ? undefined : `seed ${seed}: the old key lives on`;
}

void t.test('no node is ever locked out, in any order of events', (t) => {
  for (let seed = 1; seed <= 200; seed += 1) t.equal(history(seed), undefined);
  t.end();
});

void t.test(
  'a reachable node without the new key delays the rotation, but a lost node does not',
  (t) => {
    const state = keyRotation(OLD, GRACE);
    const at = instant(0);
    const news = { sealsWith: OLD, takes: [OLD] };
    stepRotation(state, { kind: 'news', peer: nodeId(2), announcement: news }, at);
    const loaded = stepRotation(state, { kind: 'load', key: NEW }, at);
    t.match(loaded, [{ kind: 'keys', sealWith: OLD, take: [OLD, NEW] }, { event: 'key-loaded' }]);
    t.same(stepRotation(state, { kind: 'tick' }, instant(60_000)), []);
    const alone = stepRotation(state, { kind: 'reachable', peers: new Set() }, instant(60_000));
    t.match(alone, [{ kind: 'keys', sealWith: NEW, take: [NEW, OLD] }, { event: 'key-active' }]);
    t.match(stepRotation(state, { kind: 'load', key: 3 }, at), [{ event: 'key-refused' }]);
    stepRotation(state, { kind: 'tick' }, instant(60_000));
    const settled = stepRotation(state, { kind: 'tick' }, instant(62_000));
    t.match(settled, [{ kind: 'keys', sealWith: NEW, take: [NEW] }, { event: 'key-retired' }]);
    t.end();
  },
);

/**
 * The faults injected into a ring of real processes while all members are sending, and the permitted impact of each.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { RingCluster } from './cluster.ts';
import { flood } from './flood.ts';

export type Outcome = {
  /** Human-readable summary of the measurements. */
  readonly measured: string;
  /** Violations of the row's own requirement. */
  readonly missed: readonly string[];
};

export type Row = {
  readonly name: string;
  readonly promise: string;
  /** The row is part of the short form, which runs in the test suite. */
  readonly isShort: boolean;
  readonly links: number;
  /** Number of configured nodes. If `hasAbsent` is set, the last one is never started. */
  readonly nodes: number;
  readonly hasAbsent: boolean;
  readonly act: (cluster: RingCluster, isShort: boolean) => Promise<Outcome>;
};

const THREE = { nodes: 3, links: 1, hasAbsent: false } as const;
const ALL = [1, 2, 3];

const fine = (measured: string): Outcome => ({ measured, missed: [] });
const ms = (value: number): string => `${Math.round(value)} ms`;

/** Runs an action that must not cause a membership change, and reports any that occur. */
async function withoutChange(
  { alive }: RingCluster,
  what: () => Promise<string>,
): Promise<Outcome> {
  const before = alive.map(({ rings }) => rings.length);
  const measured = await what();
  const more = alive.map(({ rings }, at) => rings.length - (before[at] ?? 0));
  const isSame = more.every((count) => count === 0);
  return { measured, missed: isSame ? [] : [`new memberships: ${more.join()}`] };
}

async function cut(cluster: RingCluster): Promise<Outcome> {
  cluster.network.plug(3, 0, false);
  const split = await cluster.together([1, 2]);
  await sleep(1000);
  cluster.network.plug(3, 0, true);
  const back = await cluster.together(ALL);
  return fine(`two nodes continue after ${ms(split)}; one ring ${ms(back)} after the repair`);
}

async function oneWayCut(cluster: RingCluster): Promise<Outcome> {
  const { network } = cluster;
  network.filter(2, [`ip saddr ${network.addressOf(1, 0)} drop`]);
  await sleep(8000);
  const rings = cluster.member(3).rings.length;
  network.filter(2, []);
  const back = await cluster.together(ALL);
  return fine(`${rings - 1} memberships in 8 s; one ring ${ms(back)} after the repair`);
}

async function loss(cluster: RingCluster, isShort: boolean): Promise<Outcome> {
  const { network } = cluster;
  const forMs = isShort ? 4000 : 10_000;
  for (const node of ALL) network.filter(node, ['numgen random mod 100 < 20 drop']);
  await sleep(forMs);
  const status = await Promise.all(cluster.alive.map((member) => member.status()));
  const again = status.reduce((sum, each) => sum + each.thread.ring.counters.retransmitted, 0);
  const heard = Math.min(...status.map((each) => each.heard));
  for (const node of ALL) network.filter(node, []);
  await cluster.together(ALL);
  return fine(`${heard} delivered to each node in ${forMs / 1000} s, ${again} retransmitted`);
}

async function interfaceRemoved(cluster: RingCluster): Promise<Outcome> {
  cluster.network.removeInterface(3, 0);
  const split = await cluster.together([1, 2]);
  await sleep(1000);
  cluster.network.addInterface(3, 0);
  const back = await cluster.together(ALL);
  return fine(`two nodes continue after ${ms(split)}; one ring ${ms(back)} after its return`);
}

async function secondLink(cluster: RingCluster): Promise<Outcome> {
  await cluster.waitFor(async () => {
    const all = await Promise.all(cluster.alive.map((member) => member.status()));
    return all.every(({ thread }) => thread.links.paths.every(({ state }) => state === 'up'));
  }, 'all links are up');
  return withoutChange(cluster, async () => {
    cluster.network.plug(1, 0, false);
    await sleep(2500);
    cluster.network.plug(1, 0, true);
    await sleep(1500);
    return 'link 0 of a node out for 2.5 s, and back';
  });
}

async function newKey(cluster: RingCluster): Promise<Outcome> {
  const keys = async (): Promise<readonly string[]> => {
    const all = await Promise.all(cluster.alive.map((member) => member.status()));
    return all.map(({ thread }) => `${thread.sealing.keys} ${thread.sealing.fingerprint}`);
  };
  const [old] = await keys();
  return withoutChange(cluster, async () => {
    cluster.newKey();
    const began = Date.now();
    for (const member of cluster.alive) member.order({ kind: 'reload' });
    await cluster.waitFor(async () => {
      const now = await keys();
      return now.every((key) => key === now[0] && key !== old && key.startsWith('settled'));
    }, 'the new key is in use everywhere');
    return `in use everywhere after ${ms(Date.now() - began)}`;
  });
}

async function kill(cluster: RingCluster): Promise<Outcome> {
  cluster.member(2).signal('SIGKILL');
  const split = await cluster.together([1, 3]);
  await sleep(500);
  cluster.start(2);
  const back = await cluster.together(ALL);
  return fine(`two nodes continue after ${ms(split)}; the restarted node joins after ${ms(back)}`);
}

async function stop(cluster: RingCluster): Promise<Outcome> {
  const frozen = cluster.member(1);
  frozen.signal('SIGSTOP');
  const split = await cluster.together([2, 3]);
  await sleep(1000);
  frozen.signal('SIGCONT');
  const back = await cluster.together(ALL);
  const missed = frozen.notes.includes('frozen')
    ? []
    : ['the frozen one does not know that it was'];
  return {
    measured: `two nodes continue after ${ms(split)}; the resumed node joins after ${ms(back)}`,
    missed,
  };
}

const FLOOD_MS = 10_000;
const FLOOD_RATE = 100_000;
/** Minimum rate for a valid flood. A lower rate means that the host was too busy to send the datagrams. */
const FLOOD_RATE_MIN = 95_000;

async function forged(cluster: RingCluster): Promise<Outcome> {
  const outcome = await withoutChange(cluster, async () => {
    const sent = await flood(cluster.network, 4, {
      from: 2,
      to: 1,
      forMs: FLOOD_MS,
      rate: FLOOD_RATE,
    });
    const { thread } = await cluster.member(1).status();
    const { forged: tried, stale, otherKey, replayed } = thread.sealing.counters;
    const read = tried + stale + otherKey + replayed;
    return `${Math.round((sent * 1000) / FLOOD_MS)} a second for ${FLOOD_MS / 1000} s, ${read} of ${sent} read and dropped`;
  });
  const rate = Number(/^\d+/.exec(outcome.measured)?.[0]);
  const tooFew = `${rate} a second are less than the ${FLOOD_RATE} that were to be sent`;
  return rate >= FLOOD_RATE_MIN ? outcome : { ...outcome, missed: [...outcome.missed, tooFew] };
}

export const ROWS: readonly Row[] = [
  { ...THREE, name: 'cut', promise: 'two of three continue', isShort: true, act: cut },
  { ...THREE, name: 'one-way cut', promise: 'nothing is lost', isShort: false, act: oneWayCut },
  { ...THREE, name: '20 % loss', promise: 'nothing is lost', isShort: true, act: loss },
  {
    ...THREE,
    name: 'interface removed',
    promise: 'two of three continue',
    isShort: false,
    act: interfaceRemoved,
  },
  {
    ...THREE,
    name: 'second link',
    promise: 'no new membership',
    isShort: false,
    links: 2,
    act: secondLink,
  },
  { ...THREE, name: 'new key', promise: 'no new membership', isShort: false, act: newKey },
  { ...THREE, name: 'kill -9', promise: 'two of three continue', isShort: true, act: kill },
  { ...THREE, name: 'SIGSTOP', promise: 'the freeze is detected', isShort: true, act: stop },
  {
    name: 'forged datagrams',
    promise: 'no new membership',
    isShort: false,
    nodes: 4,
    links: 1,
    hasAbsent: true,
    act: forged,
  },
];

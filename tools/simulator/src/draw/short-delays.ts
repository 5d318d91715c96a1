/** Draws hangs, cuts and outages of pairs whose delay a rehearsal has shortened, or whose arbitrator replaces it. */
import type { Prng } from '@holdfast/base';
import { between, drawFrom, pick } from '@holdfast/world';
import { arbitratorTimeoutMs } from '../cluster/corosync-conf.ts';
import { bmcTimeoutMs } from '../cluster/fencing.ts';
import { type ClusterDesign, nodeNames, type Step } from '../scenario/scenario.ts';
import { drawHang } from './hangs.ts';
import { type Episode, type Run, runOfEpisodes, switchReboot } from './unattended.ts';

const EPISODES = 6;
const LOSS_MS = 20_000;

/** The relays may be half as slow again as in the drills, which is the margin of the derived delay. */
export function drawPair(random: Prng, relayMs: number): ClusterDesign {
  const fencing = pick(random, [
    'shared-pdu',
    'shared-pdu',
    'pdu-per-node',
    'bmc',
    'dual-pdu',
    'bmc-then-pdu',
  ] as const);
  const slowestDeviceMs = Math.round(1.5 * relayMs) + 100;
  const holdUpMs = drawFrom(random, [0, 50], [0, 2000]);
  const node = pick(random, nodeNames({ nodes: 2 }));
  const hasReplica = random.chance(2, 3);
  // This is close to the derived delay, so that the faults can be aimed at its end.
  const ms =
    (fencing === 'bmc' ? 4000 : 7000) +
    holdUpMs +
    slowestDeviceMs * (fencing === 'dual-pdu' ? 2 : 1) +
    (fencing === 'bmc-then-pdu' ? bmcTimeoutMs({ slowestDeviceMs }) : 0);
  return {
    ...{ nodes: 2, tokenMs: pick(random, [1000, 3000, 3000]), links: 1, quorum: {} },
    ...{ fencing, slowestDeviceMs, holdUpMs, isUnattended: true, hasNeighborProbes: true },
    fenceAgents: pick(random, ['plugin', 'plugin', 'program']),
    delay: { node, ms, style: hasReplica ? 'base' : pick(random, ['base', 'priority']) },
    properties: { 'fence-delay-waiver': 'true', 'stonith-timeout': '600s' },
    resourceDefaults: { 'resource-stickiness': '0' },
    resources: [
      {
        id: 'db',
        monitorS: 20,
        ...(hasReplica ? { kind: 'promotable' } : { kind: 'service', prefers: node }),
      },
    ],
  };
}

const cut: Episode = ({ node }) => [{ atMs: 0, kind: 'isolate', node, forMs: 40_000 }];

/** The protected node is busy when it should notice the split. */
const lateReaction: Episode = (site) => {
  const { random, cluster } = site;
  const atMs = Math.round(2.2 * cluster.tokenMs) - between(random, 0, 500);
  const node = cluster.delay?.node ?? site.node;
  return [...cut(site), { atMs, kind: 'stall', node, forMs: between(random, 0, 1400) }];
};

export const arbitratorOutage: Episode = (site) => {
  const { random, cluster } = site;
  const timeoutMs = arbitratorTimeoutMs(cluster);
  const outage = (): Step => ({
    atMs: between(random, 0, 3 * cluster.tokenMs + 2 * timeoutMs),
    kind: pick(random, [
      'restart-arbitrator',
      'restart-arbitrator',
      'cut-from-arbitrator',
      'reset-arbitrator-connection',
    ]),
    node: pick(random, nodeNames(cluster)),
    forMs: drawFrom(random, [10, 500], [500, timeoutMs], [timeoutMs, 3 * timeoutMs]),
  });
  const fault = pick(random, [drawHang, drawHang, cut, switchReboot])(site);
  return [...fault, ...Array.from({ length: between(random, 1, 2) }, outage)];
};

/** The switch also carries the connections to the arbitrator. */
export const totalOutage: Episode = (site) =>
  switchReboot(site).flatMap((step) => [
    step,
    ...nodeNames(site.cluster).map((node) => ({
      atMs: 0,
      kind: 'cut-from-arbitrator',
      node,
      forMs: (step.forMs ?? 0) + between(site.random, 0, 1500),
    })),
  ]);

/** A node loses the vote just after it has sent "off". Its target may have been unreachable until about then. */
export const changeOfSides: Episode = (site) => {
  const { random, cluster, node } = site;
  const kinds = ['crash-daemon', 'cut-from-arbitrator', 'reset-arbitrator-connection'];
  const loss =
    cluster.heuristics === undefined
      ? { kind: pick(random, kinds) }
      : { kind: 'heuristics', value: 'fail' };
  const aim = { atMs: 0, when: 'fence', node: '@actor', delayMs: between(random, 0, 300) } as const;
  const grantMs = Math.round(Math.max(2.2 * cluster.tokenMs, 1.2 * arbitratorTimeoutMs(cluster)));
  const absence = {
    ...{ atMs: 0, kind: pick(random, ['pause', 'freeze', 'cut-from-arbitrator']), node },
    forMs: between(random, grantMs - 2000, grantMs + 1000),
  };
  return [
    ...cut(site),
    { ...aim, ...loss, forMs: LOSS_MS },
    ...(random.chance(1, 2) ? [absence] : []),
  ];
};

export function drawShortDelays(random: Prng): Run {
  const relayMs = drawFrom(random, [0, 200], [200, 1500], [1500, 4000]);
  const pair = drawPair(random, relayMs);
  const run = (cluster: ClusterDesign, episodes: readonly Episode[]): Run =>
    runOfEpisodes(
      random,
      cluster,
      Array.from({ length: EPISODES }, () => pick(random, episodes)),
    );
  if (random.chance(1, 2)) {
    // A host that was busy in its drill may be idle in the race.
    const supply = random.chance(1, 3)
      ? { holdUpMs: between(random, 500, 2900), rehearsedHoldUpMs: 20 }
      : { rehearsedHoldUpMs: Math.ceil((pair.holdUpMs ?? 0) / 1.5) };
    const faults = [drawHang, drawHang, switchReboot, lateReaction];
    return run({ ...pair, ...supply, rehearsedRelayMs: relayMs }, faults);
  }
  const arbitrator = pick(random, ['ffsplit', 'ffsplit', 'lms']);
  const timeoutMs = pick(random, [2500, 5000, 10_000]);
  // The daemon refuses a `sync_timeout` that leaves no time for the heuristics after a long token timeout.
  const allowsHeuristics = timeoutMs > pair.tokenMs;
  const arbitrated: ClusterDesign = {
    ...pair,
    arbitrator,
    arbitratorTimeoutMs: timeoutMs,
    quorum: { wait_for_all: pick(random, ['0', '1']) },
    ...(random.chance(1, 3) && allowsHeuristics && { heuristics: 'on' }),
  };
  const drawn = run(arbitrated, [
    drawHang,
    totalOutage,
    arbitratorOutage,
    arbitratorOutage,
    changeOfSides,
    changeOfSides,
  ]);
  // The loss of the vote waits for an "off", which can come late. A daemon is restarted only before the run ends.
  return { ...drawn, lengthMs: drawn.lengthMs + 2 * LOSS_MS };
}

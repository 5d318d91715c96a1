/** Draws link faults and hangs of a pair in which one node or both may run nothing. */
import type { Prng } from '@holdfast/base';
import { between, drawFrom, pick } from '@holdfast/world';
import { type ClusterDesign, nodeNames, type Step, topIdOf } from '../scenario/scenario.ts';
import { arbitratorOutage, changeOfSides, drawPair, totalOutage } from './short-delays.ts';
import { type Episode, type Run, runOfEpisodes, switchReboot } from './unattended.ts';

const EPISODES = 4;
/** The time for the services to move before a fault begins. */
const MOVE_MS = 40_000;

/** Combines `priority-fencing-delay` with a delay of half its length on the devices. */
function withBothDelays(pair: ClusterDesign): ClusterDesign {
  const { delay, properties, resourceDefaults } = pair;
  if (delay?.style !== 'priority') return pair;
  // Each device of a level has the delay.
  const levelMs = delay.ms * (pair.fencing === 'dual-pdu' ? 2 : 1);
  return {
    ...pair,
    delay: { ...delay, style: 'base' },
    properties: { ...properties, 'priority-fencing-delay': `${2 * levelMs}ms` },
    resourceDefaults: { ...resourceDefaults, priority: '10' },
  };
}

function drawDesign(random: Prng): ClusterDesign {
  const relayMs = drawFrom(random, [0, 200], [200, 1500], [1500, 4000]);
  const plain = drawPair(random, relayMs);
  const pair = random.chance(1, 4) ? withBothDelays(plain) : plain;
  const arbitrated: ClusterDesign = {
    ...pair,
    arbitrator: pick(random, ['ffsplit', 'ffsplit', 'lms']),
    arbitratorTimeoutMs: pick(random, [2500, 5000, 10_000]),
    quorum: { wait_for_all: '0' },
    ...(random.chance(1, 3) && { heuristics: pick(random, ['on', 'sync'] as const) }),
  };
  const properties = { 'fence-delay-waiver': 'true', 'resume-policy': 'safe' };
  const delay = { node: pick(random, nodeNames(pair)), ms: 20_000, style: 'base' } as const;
  return pick(random, [
    pair,
    pair,
    { ...pair, properties },
    { ...pair, fencing: 'sbd', watchdogMs: 5000, delay, properties: {} },
    arbitrated,
    { ...arbitrated, fencing: 'watchdog', watchdogMs: 5000 },
  ]);
}

/** Many faults end just as a node would fence, with or without yielding. */
function drawLength(random: Prng, { delay, tokenMs, fencing }: ClusterDesign): number {
  const delayMs = delay?.ms ?? 0;
  const yieldMs = (fencing.includes('then') ? 2 : 1) * delayMs + 5000 + Math.max(delayMs, 15_000);
  const fenceMs =
    Math.round(2.2 * tokenMs) + pick(random, [0, delayMs, yieldMs, delayMs + yieldMs]);
  return drawFrom(random, [500, 2 * yieldMs], [fenceMs - 1000, fenceMs + 3000]);
}

/** The nodes of a pair that is cut stay able to reach their devices and the arbitrator. */
const linkFault: Episode = ({ random, cluster, node }) => {
  const peer = nodeNames(cluster).find((name) => name !== node) ?? node;
  const step = { atMs: 0, node, forMs: drawLength(random, cluster) };
  return [
    pick(random, [
      { ...step, kind: 'isolate' },
      { ...step, kind: 'isolate' },
      { ...step, kind: 'cut-one-way', peer },
      { ...step, kind: 'fail-element', target: pick(random, ['switch-0', `${node}/switch-0`]) },
      { ...step, kind: 'degrade', value: String(between(random, 100, 900)) },
    ]),
  ];
};

const hang: Episode = ({ random, cluster, node }) => {
  const kind = pick(random, ['freeze', 'pause', 'pull-cables']);
  return [{ atMs: 0, kind, node, forMs: drawLength(random, cluster) }];
};

/** The cut outlasts the freeze, so the node thaws while its peer is waiting to fence it. */
const hangInCut: Episode = ({ random, cluster, node }) => [
  { atMs: 0, kind: 'isolate', node, forMs: 150_000 },
  { atMs: 0, kind: pick(random, ['freeze', 'pause']), node, forMs: drawLength(random, cluster) },
];

/** The restarted daemon resumes alone if its peer has not fenced it by then. */
const crashInCut: Episode = ({ random, node }) => [
  { atMs: 0, kind: 'isolate', node, forMs: 150_000 },
  { atMs: between(random, 0, 2000), kind: 'crash-daemon', node, forMs: between(random, 0, 3000) },
];

/** Takes nodes out long before the fault, or changes that while the fault begins or lasts. */
function withNodesOut(episode: Episode): Episode {
  return (site) => {
    const { random, cluster } = site;
    const faults = episode(site).map((step) => ({ ...step, atMs: MOVE_MS + step.atMs }));
    const endMs = Math.max(...faults.map(({ atMs, forMs = 0 }) => atMs + forMs));
    const names = nodeNames(cluster);
    const inFlightMs = (): number => MOVE_MS + drawFrom(random, [-40, 0], [-3000, 10_000]);
    const out = pick(random, [...names.map((name) => [name]), [cluster.delay?.node ?? ''], names]);
    const changes = out.map((node): Step => {
      const [atMs, untilMs] = pick(random, [
        [0, endMs],
        [0, endMs],
        [0, inFlightMs()],
        [inFlightMs(), endMs + 10_000],
      ] as const);
      const [target = ''] = cluster.resources.map(topIdOf);
      const change = random.chance(3, 4) ? { kind: 'standby' } : { kind: 'ban', target };
      return { ...change, atMs, node, peer: pick(random, names), forMs: untilMs - atMs };
    });
    return [...changes, ...faults];
  };
}

export function drawYielding(random: Prng): Run {
  const cluster = drawDesign(random);
  const isSwitched = cluster.watchdogMs === undefined;
  const episodes = [
    ...[linkFault, linkFault, linkFault, hang],
    ...(isSwitched ? [switchReboot, hangInCut] : []),
    ...('resume-policy' in cluster.properties ? [crashInCut] : []),
    ...(isSwitched && cluster.arbitrator !== undefined
      ? [arbitratorOutage, totalOutage, changeOfSides]
      : []),
  ];
  const run = runOfEpisodes(
    random,
    cluster,
    Array.from({ length: EPISODES }, () => withNodesOut(pick(random, episodes))),
  );
  // An operator undoes the changes that a fault has interrupted, so only the check of dual fencing applies.
  return { ...run, cluster: { ...cluster, isUnattended: false, isYieldingChecked: true } };
}

/**
 * Draws runs without an operator. Their designs and faults avoid the states that docs/guarantees.md lists as needing a
 * person, so the cluster must recover from every one of them.
 */
import type { Prng } from '@holdfast/base';
import { RECOMMENDED_FAILURE_POLICY } from '@holdfast/cib';
import { between, drawFrom, pick } from '@holdfast/world';
import {
  type ClusterDesign,
  FENCE_AGENT_KINDS,
  isPlainPair,
  isPromotable,
  nodeNames,
  primitivesOf,
  type Scenario,
  type Step,
} from '../scenario/scenario.ts';
import { withImpliedLevels } from './by-hand.ts';
import { type ClusterChoice, drawCluster } from './cluster.ts';
import { withFeatures } from './features.ts';
import { drawHang, withNeighborProbes } from './hangs.ts';
import { longestFailoverMs } from './single-failures.ts';

export type Run = Pick<Scenario, 'cluster' | 'steps' | 'lengthMs'>;
type Site = { readonly random: Prng; readonly cluster: ClusterDesign; readonly node: string };

/** Returns steps whose times count from the start of the episode. */
export type Episode = (site: Site) => readonly Step[];

/** Time for the nodes to boot and for the resources to start after an episode. */
const RECOVERY_MS = 45_000;

/** Half of the outages end at about the same time as the fencing delay would. */
export const switchReboot: Episode = ({ random, cluster, node }) => {
  const delayEndMs = Math.min(110_000, (cluster.delay?.ms ?? 0) + 2 * cluster.tokenMs);
  const forMs = drawFrom(random, [1000, 120_000], [delayEndMs - 1000, delayEndMs + 5000]);
  return [{ atMs: 0, kind: 'switch-reboot', node, forMs, value: String(between(random, 0, 1500)) }];
};

const powerLoss: Episode = ({ random, node }) => {
  const forMs = between(random, 10_000, 30_000);
  const value = String(drawFrom(random, [0, 2500], [2500, 9000]));
  return [
    { atMs: 0, kind: 'site-power-loss', node, forMs, value },
    { atMs: forMs, kind: 'boot-devices', forMs: drawFrom(random, [0, 2000], [10_000, 60_000]) },
  ];
};

function deviceFault({ random, cluster }: Site, forMs: number): Step {
  const value = pick(random, [undefined, undefined, 'failing', 'silent', 'lying', 'broken']);
  const isBoot = value === undefined || cluster.fencing === 'watchdog';
  return { atMs: 0, forMs, ...(isBoot ? { kind: 'boot-devices' } : { kind: 'device', value }) };
}

const interruptedReboot: Episode = (site) => {
  const { random, node } = site;
  const aimed = {
    when: pick(random, ['fence', 'fence-confirmed'] as const),
    delayMs: drawFrom(random, [0, 5], [5, 1500]),
  };
  return [
    {
      atMs: 0,
      kind: pick(random, ['freeze', 'unplug']),
      node,
      forMs: between(random, 5000, 40_000),
    },
    { ...deviceFault(site, between(random, 2000, 40_000)), ...aimed },
  ];
};

/** The service cannot be stopped on its node, and sometimes not on the next one either. */
const failedStops: Episode = ({ random, cluster }) => {
  const [target = ''] = cluster.resources.flatMap(primitivesOf);
  const stop = { atMs: 0, kind: 'agent-fails', target, value: 'stop' };
  const again = [stop, { atMs: 0, kind: 'agent-fails', target, value: 'start' }];
  return [
    stop,
    ...(random.chance(1, 2) ? again : []),
    { atMs: 1, kind: 'crash-service', target, forMs: 60_000 },
  ];
};

/** The move is noticed only by a device that is queried, and that has a meter if the old outlet stays on. */
const movedCords: Episode = (site) => {
  const { random, cluster, node } = site;
  if (cluster.fenceAgents !== 'plugin') return switchReboot(site);
  const value = cluster.meterLagMs === undefined ? 'off' : pick(random, ['off', 'on', 'one']);
  return [
    { atMs: 15_000, kind: 'move-cords', node, value },
    { atMs: 40_000, kind: 'freeze', node, forMs: between(random, 10_000, 50_000) },
  ];
};

/** Behind a meter, the node idles at 0 W for a while, and then draws power until the next query has seen it. */
const deadNode: Episode = (site) => {
  const { random, cluster, node } = site;
  const queryMs = cluster.fenceAgents === 'program' ? 60_000 : 10_000;
  const atMs = cluster.meterLagMs === undefined ? 0 : 30_000 + queryMs;
  return [
    ...(atMs > 0 ? [{ atMs: 0, kind: 'idle', node, forMs: 20_000 }] : []),
    { ...deviceFault(site, between(random, 5000, 150_000)), atMs },
    { atMs: atMs + 1, kind: 'destroy', node },
  ];
};

/** A service fails on every node for a while, and often stays broken on one of them. */
function brokenService({ random, cluster, node }: Site, mayLast: boolean): readonly Step[] {
  const resource = pick(random, cluster.resources);
  const target = pick(random, primitivesOf(resource));
  const value = pick(random, ['start', 'monitor', ...(isPromotable(resource) ? ['promote'] : [])]);
  const isLasting = mayLast && random.chance(2, 3);
  const faults = nodeNames(cluster).map((name) => ({
    ...{ atMs: 0, kind: 'break-service', node: name, target, value },
    ...(!(isLasting && name === node) && { forMs: between(random, 15_000, 60_000) }),
  }));
  return [...faults, { atMs: 1, kind: 'crash-service', target }];
}

/** Adds a failing service to a run, whose cluster gets the defaults of `crm cluster init`. */
function withBrokenService(random: Prng, run: Run, mayLast: boolean): Run {
  const resourceDefaults = { 'resource-stickiness': '100', ...RECOMMENDED_FAILURE_POLICY };
  const kind = pick(random, ['clone', 'promotable'] as const);
  // A clone would change which node a priority delay protects.
  const clones =
    run.cluster.delay?.style === 'priority' ? [] : [{ id: 'store', kind, monitorS: 10 }];
  const cluster = {
    ...run.cluster,
    resourceDefaults,
    resources: [...run.cluster.resources, ...clones],
  };
  const fromMs = run.lengthMs + between(random, 0, 2 * RECOVERY_MS);
  const added = brokenService({ random, cluster, node: pick(random, nodeNames(cluster)) }, mayLast);
  const steps = [...run.steps, ...added.map((step) => ({ ...step, atMs: fromMs + step.atMs }))];
  return { cluster, steps, lengthMs: fromMs + 62_000 };
}

const EPISODES = [switchReboot, powerLoss, powerLoss, interruptedReboot, failedStops];

/** These leave the cluster without redundancy, so no other episode follows. */
const LAST_EPISODES = [movedCords, deadNode, deadNode];

/** These features need an operator, or would change what the episodes rely on. */
const OMITTED_FEATURES = {
  'unequal-votes': false,
  'failure-retry': false,
  ...{ 'client-links': false, 'service-check': false, ticket: false, arbitration: false },
  ...{ 'fence-agents': false, 'neighbor-probes': false, drilled: false, meters: false },
};

function drawSite(random: Prng, choice: ClusterChoice, isOnlyOutages: boolean): ClusterDesign {
  const nodes = choice.nodes ?? (isOnlyOutages ? 2 : pick(random, [2, 2, 2, 3]));
  const isForSplits = isOnlyOutages || (nodes === 2 && random.chance(1, 2));
  const drawn = drawCluster(random, {
    level: choice.level,
    holdUpMs: choice.holdUpMs,
    nodes,
    isForSplits,
    isExplainable: true,
  });
  return {
    ...drawn,
    quorum: { wait_for_all: isPlainPair(drawn) ? '1' : '0' },
    properties: {},
    resources: drawn.resources.slice(0, isOnlyOutages ? 1 : undefined),
    ...{ isExplained: false, hasBlankNode: false, hasAttributeAgents: false, isUnattended: true },
    fenceAgents: pick(random, ['plugin', ...FENCE_AGENT_KINDS]),
    ...(random.chance(1, 2) && { isDrilled: true }),
    ...(random.chance(1, 2) && { meterLagMs: between(random, 0, 3000) }),
  };
}

/** If `outages` is given, the run consists of that many reboots of the switch of a pair. */
export function drawUnattended(
  random: Prng,
  choice: ClusterChoice,
  outages: number | undefined,
): Run {
  const cluster = drawSite(random, choice, outages !== undefined);
  const episodes =
    outages === undefined
      ? [pick(random, EPISODES), pick(random, [...EPISODES, ...LAST_EPISODES])]
      : Array.from({ length: outages }, () => switchReboot);
  const run = runOfEpisodes(random, cluster, episodes);
  const mayLast = !episodes.some((each) => LAST_EPISODES.includes(each));
  const final =
    outages !== undefined || random.chance(1, 2) ? run : withBrokenService(random, run, mayLast);
  return { ...final, cluster: withFeatures(random, final.cluster, OMITTED_FEATURES) };
}

/** In one pair of eight, the node that would hold a waiver cannot notice a pause. */
export function drawHangs(random: Prng, choice: ClusterChoice, count: number): Run {
  const pair = withNeighborProbes(random, drawSite(random, { ...choice, nodes: 2 }, true));
  const holder = nodeNames(pair).find((name) => name !== pair.delay?.node);
  const missesPauses =
    holder !== undefined && pair.delay?.style !== 'priority' && random.chance(1, 8);
  const cluster = {
    ...withImpliedLevels(random, pair),
    ...(missesPauses && { missesPauses: holder }),
  };
  return runOfEpisodes(
    random,
    cluster,
    Array.from({ length: count }, () => drawHang),
  );
}

export function runOfEpisodes(
  random: Prng,
  cluster: ClusterDesign,
  episodes: readonly Episode[],
): Run {
  const steps: Step[] = [];
  // If the first level fails, the second one has its own delay.
  const failoverMs = longestFailoverMs(cluster) * (cluster.fencing.includes('then') ? 2 : 1);
  let lengthMs = 0;
  for (const episode of episodes) {
    const fromMs = lengthMs === 0 ? 100 : lengthMs + failoverMs + RECOVERY_MS;
    const value = String(between(random, 0, cluster.slowestDeviceMs - 100));
    steps.push({ atMs: fromMs - 1, kind: 'slow-relays', value });
    for (const step of episode({ random, cluster, node: pick(random, nodeNames(cluster)) })) {
      steps.push({ ...step, atMs: fromMs + step.atMs });
      lengthMs = Math.max(lengthMs, fromMs + step.atMs + (step.forMs ?? 0) + 2000);
    }
  }
  return { cluster, steps, lengthMs };
}

/** Draws the design of a cluster: its size, quorum options, fencing and resources. */
import type { Prng } from '@holdfast/base';
import { between, type Level, pick } from '@holdfast/world';
import { bmcTimeoutMs, SKEW_MS } from '../cluster/fencing.ts';
import { usesSbd } from '../cluster/sbd.ts';
import {
  type ClusterDesign,
  FENCING_DESIGNS,
  type FenceDelay,
  isCloned,
  isFencedByWatchdog,
  isPlainPair,
  nodeNames,
  type ResourceDesign,
} from '../scenario/scenario.ts';
import { withDelayMistake } from './by-hand.ts';

export type ClusterChoice = {
  readonly level: Level;
  readonly nodes?: number | undefined;
  readonly holdUpMs?: number | undefined;
  /** Restricts the design to what the check of the explanations understands. */
  readonly isExplainable?: boolean;
  /** Draws a pair without an arbitrator, whose fence devices are often slow. */
  readonly isForSplits?: boolean;
  /** Draws three to five nodes, which often have quorum options that depend on earlier memberships. */
  readonly isForWalk?: boolean;
};

type Options = Record<string, string>;
type Voting = Pick<
  ClusterDesign,
  'nodes' | 'arbitrator' | 'arbitratorTimeoutMs' | 'heuristics' | 'quorum'
>;

/** The worst-case times of a PDU, a BMC, a console and a busy console. */
const SLOWEST_DEVICES_MS = [600, 4500, 8000, 12_000];
const RESOURCE_IDS = ['db', 'fs', 'web'];

export function drawCluster(random: Prng, choice: ClusterChoice): ClusterDesign {
  const voting = drawVoting(random, choice);
  const fencing = drawFencing(random, voting, choice);
  const resources = drawResources(random, voting, choice);
  const cluster = {
    ...voting,
    ...fencing,
    tokenMs: 1000,
    links: choice.level === 'packets' && random.chance(1, 10) ? 2 : 1,
    properties: drawProperties(random, voting, choice),
    resourceDefaults: {
      ...(random.chance(1, 2) && { 'resource-stickiness': '100' }),
      ...(random.chance(1, 4) && { 'migration-threshold': '2', 'failure-timeout': '20s' }),
    },
    ...drawExtras(random, { ...voting, ...fencing }, choice),
  };
  // 0.6.0 applies the delays as they are written.
  const delay =
    fencing.delay && cluster.hasPreviousRelease !== true
      ? withDelayMistake(fencing.delay)
      : fencing.delay;
  const preferred = delay?.style === 'priority' && { prefers: delay.node };
  return {
    ...cluster,
    ...(delay && { delay }),
    resources: resources.map((resource) => ({ ...resource, ...preferred })),
  };
}

function drawExtras(
  random: Prng,
  cluster: Voting & Pick<ClusterDesign, 'watchdogMs'>,
  { isExplainable = false }: ClusterChoice,
): Partial<ClusterDesign> {
  const mayBeOlder = isPlainPair(cluster) && cluster.watchdogMs === undefined && !isExplainable;
  return {
    ...(cluster.quorum['wait_for_all'] === '1' && random.chance(1, 4) && { hasBlankNode: true }),
    ...(mayBeOlder && random.chance(1, 8) && { hasPreviousRelease: true }),
    ...(isExplainable && { isExplained: true }),
    ...(random.chance(1, 10) && { hasAttributeAgents: true }),
  };
}

function drawVoting(random: Prng, choice: ClusterChoice): Voting {
  if (choice.isForSplits === true) return { nodes: 2, quorum: {} };
  const nodes =
    choice.nodes ??
    pick(
      random,
      choice.isForWalk === true ? [3, 3, 4, 5, 5] : [2, 2, 2, 2, 2, 2, 3, 3, 3, 4, 4, 5],
    );
  if (nodes % 2 === 0 && random.chance(2, 5)) {
    const heuristics = pick(random, [undefined, undefined, 'sync', 'on']);
    const arbitrator =
      choice.isExplainable === true ? 'ffsplit' : pick(random, ['ffsplit', 'ffsplit', 'lms']);
    return {
      nodes,
      arbitrator,
      ...(heuristics && { heuristics }),
      ...(random.chance(1, 2) && { arbitratorTimeoutMs: 10_000 }),
      quorum: { wait_for_all: pick(random, ['0', '0', '1']) },
    };
  }
  if (nodes === 2)
    return {
      nodes,
      quorum: { wait_for_all: choice.isExplainable !== true && random.chance(1, 5) ? '0' : '1' },
    };
  return { nodes, quorum: drawQuorumOptions(random, nodes, choice) };
}

function drawQuorumOptions(
  random: Prng,
  nodes: number,
  { isExplainable, isForWalk }: ClusterChoice,
): Options {
  const shares = isForWalk === true ? 2 : 1;
  const options: Options = { wait_for_all: random.chance(shares, 3) ? '1' : '0' };
  if (random.chance(shares, 5))
    Object.assign(options, { last_man_standing: '1', last_man_standing_window: '3000' });
  else if (isExplainable !== true && random.chance(1, 10))
    Object.assign(options, { allow_downscale: '1', expected_votes: '2', wait_for_all: '1' });
  // With an odd number of votes, the tie-breaker requires wait_for_all.
  if ((nodes === 4 || options['wait_for_all'] === '1') && random.chance(1, 2))
    Object.assign(options, {
      auto_tie_breaker: '1',
      auto_tie_breaker_node: pick(random, ['lowest', 'highest', '2 3']),
    });
  if (isExplainable !== true && random.chance(1, 20)) options['expected_votes_tracking'] = '1';
  return options;
}

function drawFencing(
  random: Prng,
  voting: Voting,
  { isForSplits, holdUpMs }: ClusterChoice,
): Pick<ClusterDesign, 'fencing' | 'holdUpMs' | 'watchdogMs' | 'delay' | 'slowestDeviceMs'> {
  const withDevices = FENCING_DESIGNS.filter(
    (fencing) => !isFencedByWatchdog({ fencing }) && !usesSbd({ fencing }),
  );
  // A watchdog cannot prove anything in a plain pair, but administrators do configure it as a last level.
  const byWatchdog = isPlainPair(voting)
    ? isForSplits !== true && random.chance(1, 8)
    : random.chance(1, 2);
  const watchdogDesigns = isPlainPair(voting)
    ? (['pdu-then-watchdog'] as const)
    : (['watchdog', 'watchdog', 'pdu-then-watchdog'] as const);
  const fencing = pick(random, byWatchdog ? watchdogDesigns : withDevices);
  const slowestDeviceMs = isForSplits === true ? pick(random, SLOWEST_DEVICES_MS) : 600;
  const hasWatchdog = byWatchdog || (isForSplits !== true && random.chance(1, 10));
  const devices = { fencing, slowestDeviceMs, ...(holdUpMs !== undefined && { holdUpMs }) };
  return {
    ...devices,
    ...(hasWatchdog && { watchdogMs: pick(random, [3000, 5000, 10_000]) }),
    ...(isPlainPair(voting) && { delay: drawDelay(random, devices) }),
  };
}

/** Draws a delay that is longer than the slowest fencing operation of the protected node. */
export function drawDelay(
  random: Prng,
  devices: Pick<ClusterDesign, 'fencing' | 'slowestDeviceMs' | 'holdUpMs'>,
): FenceDelay {
  const { fencing, slowestDeviceMs, holdUpMs = 0 } = devices;
  const hasLevels = fencing.includes('then');
  const outlets = fencing.includes('dual') ? 2 : 1;
  const enoughMs =
    outlets * slowestDeviceMs + SKEW_MS + (hasLevels ? bmcTimeoutMs(devices) + slowestDeviceMs : 0);
  return {
    node: pick(random, nodeNames({ nodes: 2 })),
    ms: enoughMs + holdUpMs + between(random, 1000, 4000),
    style: pick(random, ['base', 'base', 'range', hasLevels ? 'base' : 'priority']),
  };
}

function drawProperties(
  random: Prng,
  voting: Voting,
  { isExplainable, isForSplits }: ClusterChoice,
): Options {
  const isBasic = isExplainable === true || isForSplits === true;
  const policies = isBasic
    ? (['freeze'] as const)
    : (['freeze', 'freeze', 'ignore', 'demote', 'suicide'] as const);
  return {
    'cluster-recheck-interval': `${between(random, 60, 900)}s`,
    ...(random.chance(1, 6) && { 'stonith-action': 'off' }),
    ...(random.chance(1, isPlainPair(voting) ? 8 : 3) && {
      'no-quorum-policy': pick(random, policies),
    }),
    ...(random.chance(1, 8) && { 'concurrent-fencing': 'false' }),
    ...(random.chance(1, 8) && { 'fence-reaction': 'panic' }),
    ...(random.chance(1, 8) && { 'batch-limit': '1' }),
  };
}

function drawResources(
  random: Prng,
  voting: Voting,
  { isExplainable, isForSplits }: ClusterChoice,
): readonly ResourceDesign[] {
  const isBasic = isExplainable === true || isForSplits === true;
  const resources: ResourceDesign[] = [];
  for (const id of RESOURCE_IDS.slice(0, between(random, 1, RESOURCE_IDS.length))) {
    const earlier =
      resources.length > 0 && random.chance(3, 4) ? pick(random, resources) : undefined;
    const kind = drawKind(random, earlier, isBasic);
    resources.push({
      ...{ id, kind, monitorS: between(random, 5, 20) },
      ...(earlier && { after: earlier.id, isColocated: isCloned(earlier) || random.chance(3, 4) }),
      ...(random.chance(1, 2) && { prefers: pick(random, nodeNames(voting)) }),
    });
  }
  return resources;
}

function drawKind(
  random: Prng,
  earlier: ResourceDesign | undefined,
  isBasic: boolean,
): ResourceDesign['kind'] {
  if (isBasic || (earlier !== undefined && earlier.kind !== 'clone'))
    return pick(random, ['service', 'service', 'group']);
  if (earlier !== undefined) return pick(random, ['service', 'group', 'migratable', 'promotable']);
  return pick(random, [
    'service',
    'service',
    'group',
    'migratable',
    'clone',
    'promotable',
    'promotable',
  ]);
}

/** Draws clusters whose data is replicated by a real agent, under the general faults and those of their storage. */
import type { Prng } from '@holdfast/base';
import { between, drawFrom, pick, type Range } from '@holdfast/world';
import { clusterWiring } from '../cluster/fencing.ts';
import type { ClusterDesign, Scenario, Step } from '../scenario/scenario.ts';
import { stepKind } from '../steps/kinds.ts';
import { POSTGRES_ACTIONS } from '../steps/postgres-actions.ts';
import { POSTGRES_BY_HAND } from '../steps/postgres-by-hand.ts';
import { POSTGRES_FAULTS } from '../steps/postgres-steps.ts';
import type { Drawing } from '../steps/step-kind.ts';
import { VOLUME_FAULTS } from '../steps/volume-faults.ts';
import { withoutPriority } from './by-hand.ts';
import { drawCluster } from './cluster.ts';
import { acrossReturn, onTwoNodes } from './correlated-faults.ts';
import type { Limits } from './general.ts';
import { drawPostgresResources } from './postgres.ts';
import { drawStep, drawSteps, drawTempo } from './steps.ts';
import { withDiskFaults } from './volume.ts';

type Drawn = Omit<Scenario, 'seed' | 'level'>;

type Pacing = { readonly lengthMs: number; readonly isPaced: boolean; readonly turn: number };

type Incident = {
  readonly atMs: number;
  readonly kinds: readonly string[];
  readonly inTurn: string;
  readonly isPaced: boolean;
};
/** Steps, and the time at which their outage ends. */
type Period = readonly [readonly Step[], number];

/** The seeds take these in turn, because a short search has few seeds with replicated data. */
const RESUME_POLICIES = ['safe', 'always', 'never', 'safe'];
const STORAGE_KINDS = Object.keys({ ...POSTGRES_FAULTS, ...POSTGRES_ACTIONS, ...VOLUME_FAULTS });
const DISK_KINDS: ReadonlySet<string> = new Set(['volume-disk', 'postgres-disk']);
/** Enough for two monitors to see a fault. */
const FAULT_MS_MIN = 15_000;
const INCIDENTS_PER_SEED = 3;
const OUTAGE_MS: readonly Range[] = [
  [8000, 15_000],
  [15_000, 30_000],
  [25_000, 45_000],
];
const OUTAGES = [
  'cut-replication',
  'cut-replication',
  'unplug',
  'unplug',
  'unplug',
  'blackout',
  'blackout',
  'swap-power',
  'standby',
  'stop-resource',
  'switchover',
];
/** After one of these kinds, the checks of the data may end. */
const RECKLESS_KINDS: ReadonlySet<string> = new Set([
  ...Object.keys(POSTGRES_BY_HAND),
  'unblock',
  'expect-votes',
]);

/** The kinds that make copies fall behind, diverge or change their roles. */
const DATA_KINDS: ReadonlySet<string> = new Set([
  ...STORAGE_KINDS,
  ...['unplug', 'panic', 'blackout', 'swap-power', 'split', 'crash-daemon', 'agent-fails'],
  ...['standby', 'ban', 'move', 'stop-daemon', 'maintenance', 'unblock', 'stop-resource'],
]);

export function drawPostgres(random: Prng, { nodes, turn }: Limits): Drawn {
  const cluster = drawHosts(random, nodes ?? pick(random, [2, 2, 2, 3]), turn);
  return withSteps(random, { ...cluster, resources: drawPostgresResources(random, cluster) }, turn);
}

export function drawVolume(random: Prng, { turn }: Limits): Drawn {
  return withSteps(random, withDiskFaults(random, drawHosts(random, 2, turn)), turn);
}

function drawHosts(random: Prng, nodes: number, turn: number): ClusterDesign {
  const cluster = drawCluster(random, { level: 'memberships', nodes });
  const { delay, quorum, properties } = cluster;
  const policy = RESUME_POLICIES[turn % RESUME_POLICIES.length] ?? 'safe';
  return {
    ...cluster,
    // An agent's record needs a durable change, which a node that may start alone cannot make.
    quorum:
      nodes === 2 ? { ...quorum, wait_for_all: '1' } : { wait_for_all: pick(random, ['0', '1']) },
    ...(delay && { delay: withoutPriority(delay) }),
    hasPreviousRelease: false,
    properties: {
      ...properties,
      ...(nodes === 2 && { 'resume-policy': policy, 'resume-delay': '5s' }),
    },
  };
}

function mayDiverge({ properties }: ClusterDesign): boolean {
  return properties['resume-policy'] === 'always';
}

/** A copy needs time to catch up, so the steps are often further apart than in other clusters. */
function withSteps(random: Prng, cluster: ClusterDesign, turn: number): Drawn {
  const isFocused = random.chance(3, 4);
  const stretch = pick(random, [1, 2, 3]);
  // Each node needs about a minute to run alone.
  const shortMs: Range = [mayDiverge(cluster) ? 120_000 : 90_000, 150_000];
  const lengthMs = drawFrom(random, shortMs, shortMs, [150_000, 300_000]);
  const isCareful = random.chance(1, 2);
  const isAllowed = (kind: string): boolean =>
    !(isCareful && RECKLESS_KINDS.has(kind)) && stepKind(kind).suits?.(cluster) !== false;
  const drawing = { random, cluster, wiring: clusterWiring(cluster) };
  const tempo = { ...drawTempo(random, false), lengthMs: Math.ceil(lengthMs / stretch) };
  const steps = drawSteps(drawing, tempo, {
    stresses: undefined,
    turn,
    isAllowed: (kind) => isAllowed(kind) && (!isFocused || DATA_KINDS.has(kind)),
    isAdministration: random.chance(1, 4),
  }).map((step) => ({ ...step, atMs: stretch * step.atMs }));
  const isPaced = random.chance(3, 5);
  const all = [
    ...(!isPaced && random.chance(2, 3) ? steps : []),
    ...drawIncidents(drawing, { lengthMs, isPaced, turn }, isAllowed),
  ];
  const ordered = all.filter(({ atMs }) => atMs < lengthMs).sort((a, b) => a.atMs - b.atMs);
  return { cluster, lengthMs, steps: ordered };
}

/**
 * Stale data does harm only if the current copy then disappears. Each incident is therefore some steps of the storage,
 * usually followed by an outage, during which an administrator may override quorum. Most decisions of an agent need
 * two good copies, so a paced incident ends with its outage, and the copies get time to catch up.
 */
function drawIncidents(
  drawing: Drawing,
  { lengthMs, isPaced, turn }: Pacing,
  isAllowed: (kind: string) => boolean,
): readonly Step[] {
  const { random, cluster } = drawing;
  const kinds = STORAGE_KINDS.filter(isAllowed).flatMap((kind) =>
    Array.from({ length: Math.ceil(stepKind(kind).weight / 8) }, () => kind),
  );
  // The incidents of consecutive seeds take all kinds in turn, so that a short search misses none.
  const distinct = [...new Set(kinds)];
  let next = turn * INCIDENTS_PER_SEED;
  const steps: Step[] = [];
  for (let atMs = between(random, isPaced ? 10_000 : 0, 18_000); atMs < lengthMs;) {
    // Copies diverge only if each can be promoted, which most faults of the storage prevent.
    const isDiverging = mayDiverge(cluster) && random.chance(steps.length === 0 ? 3 : 1, 4);
    const inTurn = distinct[(next += 1) % distinct.length] as string;
    const [incident, endMs] = isDiverging
      ? drawOutage(drawing, atMs, undefined, isAllowed)
      : drawIncident(drawing, { atMs, kinds, inTurn, isPaced }, isAllowed);
    steps.push(...incident);
    if (isPaced && isAllowed('replace-disk'))
      steps.push(
        drawStep(drawing, 'replace-disk', endMs + between(random, 5000, 15_000), '@owner'),
      );
    atMs = endMs + between(random, isPaced ? 15_000 : 0, 22_000);
  }
  return steps;
}

function drawIncident(
  drawing: Drawing,
  { atMs, kinds, inTurn, isPaced }: Incident,
  isAllowed: (kind: string) => boolean,
): Period {
  const { random } = drawing;
  const hasFaults = random.chance(isPaced ? 2 : 3, 3);
  const faults = hasFaults ? drawStorageSteps(drawing, kinds, atMs) : [];
  faults.unshift(drawStep(drawing, inTurn, atMs, '@owner'));
  const outageMs = hasFaults
    ? (faults.at(-1) as Step).atMs + drawFrom(random, [0, 3000], [3000, 20_000])
    : atMs + between(random, 0, 10_000);
  const [outage, endMs]: Period =
    !hasFaults || random.chance(2, 3)
      ? drawOutage(drawing, outageMs, kinds, isAllowed)
      : [[], outageMs];
  return [[...outage, ...faults.map((step) => (isPaced ? endingBy(step, endMs) : step))], endMs];
}

/** Without `kinds`, each node runs alone in turn, so that the copies diverge. */
function drawOutage(
  drawing: Drawing,
  atMs: number,
  kinds: readonly string[] | undefined,
  isAllowed: (kind: string) => boolean,
): Period {
  const { random } = drawing;
  const forMs = kinds ? drawFrom(random, ...OUTAGE_MS) : between(random, 30_000, 45_000);
  const kind = kinds ? pick(random, OUTAGES.filter(isAllowed)) : 'unplug';
  const outage = { ...drawStep(drawing, kind, atMs, kinds ? '@unpromoted' : '@owner'), forMs };
  const sequels = drawSequels(drawing, outage, kinds ?? [], isAllowed);
  const last = sequels.find((step) => step.kind === 'swap-power') ?? outage;
  return [[outage, ...sequels], last.atMs + (last.forMs ?? forMs)];
}

/** An unreliable disk has no effect unless it lasts for minutes. */
function endingBy(step: Step, endMs: number): Step {
  const { kind, atMs, forMs } = step;
  return forMs === undefined || kind === 'unreliable-disk'
    ? step
    : { ...step, forMs: Math.min(forMs, Math.max(FAULT_MS_MIN, endMs - atMs)) };
}

/** Draws what happens during an outage and at its end. `kinds` are the steps that may hit the returning node. */
function drawSequels(
  drawing: Drawing,
  outage: Step & { readonly forMs: number },
  kinds: readonly string[],
  isAllowed: (kind: string) => boolean,
): readonly Step[] {
  const { random, cluster } = drawing;
  const { kind, atMs, forMs } = outage;
  const steps: Step[] = [];
  if (kinds.length > 0 && random.chance(1, 3))
    steps.push(acrossReturn(drawing, outage, drawStep(drawing, pick(random, kinds), 0, '@owner')));
  if (kind === 'blackout' && isAllowed('unblock') && random.chance(1, 4))
    steps.push({ ...drawStep(drawing, 'unblock', atMs + 8000, '@owner'), node: '@dc' });
  // The absent node returns as its peer fails, so each has run alone.
  if (kind === 'unplug' && random.chance(1, mayDiverge(cluster) ? 1 : 3))
    steps.push({
      ...drawStep(drawing, 'swap-power', atMs + forMs - 1000, '@owner'),
      forMs: forMs + 20_000,
    });
  return steps;
}

/** Takes the other copy away before a monitor has reacted to a fault. */
function drawPeerOutage(drawing: Drawing, faultAtMs: number, withinMs: number): Step {
  const { random } = drawing;
  const kind = pick(random, ['standby', 'standby', 'stop-daemon', 'unplug']);
  const step = drawStep(drawing, kind, faultAtMs + between(random, 500, withinMs), '@unpromoted');
  return { ...step, node: '@unpromoted', forMs: between(random, 5000, 30_000) };
}

function drawFirstKind(random: Prng, kinds: readonly string[]): string {
  const disks = kinds.filter((kind) => DISK_KINDS.has(kind));
  // Most decisions of the volume agent concern a failed disk.
  const pool =
    disks.length > 0 && random.chance(disks[0] === 'volume-disk' ? 3 : 1, 4) ? disks : kinds;
  return random.chance(1, 4) ? 'cut-replication' : pick(random, pool);
}

function drawStorageSteps(drawing: Drawing, kinds: readonly string[], fromMs: number): Step[] {
  const { random } = drawing;
  const first = drawFirstKind(random, kinds);
  const drawn = drawStep(drawing, first, fromMs, '@owner');
  const isVolumeDisk = first === 'volume-disk';
  const fault = random.chance(1, 2)
    ? { ...drawn, node: '@owner', ...(isVolumeDisk && { value: 'failing' }) }
    : drawn;
  const isRepeated = first !== 'cut-replication' && random.chance(1, 3);
  const steps = isRepeated ? [...onTwoNodes(drawing, fault)] : [fault];
  if (random.chance(DISK_KINDS.has(first) ? 4 : 1, 6))
    steps.push(drawPeerOutage(drawing, fromMs, isVolumeDisk ? 1000 : 4000));
  for (let atMs = fromMs; random.chance(1, 2);) {
    atMs += between(random, 0, 3000);
    steps.push(drawStep(drawing, pick(random, kinds), atMs, '@owner'));
  }
  return steps;
}
